namespace Netcd.FaultTest;

internal enum FailingRole
{
    Leader,
    Follower,
}

internal enum Fault
{
    Killed,
    Frozen,

    /// <summary>Cut off from its peers. Clients still reach it.</summary>
    Isolated,
    Full,

    /// <summary>Its syncs do not return.</summary>
    Hanging,
}

internal enum Library
{
    Netcd,
    DotnetEtcd,
    Go,
}

internal enum Addresses
{
    Three,

    /// <summary>A TCP load balancer without health checks.</summary>
    One,
}

internal enum Start
{
    /// <summary>It works before the fault begins.</summary>
    Connected,

    /// <summary>It starts once there is a healthy leader.</summary>
    New,
}

internal enum Work
{
    Read,
    Write,
    Watch,
    Lock,
    Settings,
}

/// <summary>One client during a fault. It does one kind of work, so that no failed read helps a watch to move.</summary>
internal sealed record Cell(Library Library, Addresses Addresses, Start Start, Work Work)
{
    public string Name => $"{Library}-{Addresses}-{Start}-{Work}";

    /// <summary>The key that it reads or writes, or the name of its lock.</summary>
    public string Key => $"app/{Name}";
}
