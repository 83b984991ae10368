using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Transport;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>What this member knows about the program of another, at one point in time.</summary>
internal readonly record struct KnownPeer(MemberRecord Record)
{
    /// <summary>After this many failed probes on one connection, a peer is taken for one that will not say what it is.</summary>
    private const int FailedProbesMax = 3;

    public MemberId Id => Record.Id;

    /// <summary>What it last said in this run; null until then.</summary>
    public PeerProgram? Program { get; init; }

    /// <summary>What it last said about v3, maybe before this member restarted.</summary>
    public V3Support Support { get; init; }

    /// <summary>When its present connection began; null if there is none.</summary>
    public ConnectionStart? Connection { get; init; }

    /// <summary>The connection at the start of the last probe.</summary>
    public ConnectionStart? ProbedConnection { get; init; }

    /// <summary>The connection on which it said <see cref="Program"/>.</summary>
    public ConnectionStart? SeenConnection { get; init; }

    public bool IsBeingProbed { get; init; }

    /// <summary>Whether the last probe succeeded. Otherwise the peer may be another program by now.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>How many probes in a row have failed since it connected.</summary>
    public int FailedProbes { get; init; }

    public bool IsAbsent => Connection is null;

    /// <summary>Whether it has a connection that was not probed yet.</summary>
    public bool HasReconnected => !IsAbsent && Connection != ProbedConnection;

    /// <summary>Whether it is connected, and does not say what it is.</summary>
    public bool IsMute => FailedProbes >= FailedProbesMax && !IsAbsent && !HasReconnected;

    /// <summary>What it said on its present connection, or null.</summary>
    public PeerProgram? ConnectedProgram => !IsAbsent && SeenConnection == Connection ? Program : null;

    /// <summary>Whether <see cref="ConnectedProgram"/> is yet to come.</summary>
    public bool IsPending => IsAbsent || HasReconnected || (IsBeingProbed && SeenConnection != Connection);
}
