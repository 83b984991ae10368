namespace Netcd.Ctl.CommandLine;

/// <summary>One of the two APIs, each of which has its own keys and users.</summary>
internal enum EtcdApi
{
    V2 = 2,
    V3 = 3,
}
