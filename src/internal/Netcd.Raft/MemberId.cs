using System.Globalization;

namespace Netcd.Raft;

/// <summary>A cluster member's permanent ID, shown in lower-case hexadecimal. Zero means no member.</summary>
public readonly record struct MemberId(ulong Value) : IComparable<MemberId>
{
    /// <summary>No member: no known leader, or no vote cast.</summary>
    public static readonly MemberId None;

    public int CompareTo(MemberId other) => Value.CompareTo(other.Value);

    /// <summary>Lower-case hexadecimal without padding, as etcd writes it everywhere.</summary>
    public override string ToString() => Value.ToString("x", CultureInfo.InvariantCulture);

    public static bool operator <(MemberId left, MemberId right) => left.Value < right.Value;

    public static bool operator >(MemberId left, MemberId right) => left.Value > right.Value;

    public static bool operator <=(MemberId left, MemberId right) => left.Value <= right.Value;

    public static bool operator >=(MemberId left, MemberId right) => left.Value >= right.Value;
}
