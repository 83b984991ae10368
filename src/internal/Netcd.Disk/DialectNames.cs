using Netcd.Raft;

namespace Netcd.Disk;

internal static class DialectNames
{
    /// <summary>Returns the value that <c>--dialect</c> takes.</summary>
    public static string Name(this Dialect dialect) => dialect == Dialect.Etcd23 ? "2.3" : "3.4";
}
