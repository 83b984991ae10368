namespace Netcd.Kubernetes.Schema;

internal enum FieldShape
{
    One,
    List,
    Map,
}

/// <summary>What JSON shows of a field that is not set.</summary>
internal enum UnsetRule
{
    /// <summary>Nothing if protobuf lacks the field. A stored empty value is shown.</summary>
    Absent,

    /// <summary>Nothing, also if protobuf has an empty value.</summary>
    Omit,

    Null,
}

/// <summary>A row of the table.</summary>
/// <param name="Number">Its number in protobuf.</param>
/// <param name="Name">Its name in JSON.</param>
/// <param name="Shape">Whether it has one value or many.</param>
/// <param name="Type">The type of each value: a scalar, a type with a JSON form of its own, or an <see cref="ApiType"/>.</param>
/// <param name="Unset">What JSON shows if it is not set.</param>
internal sealed record ApiField(int Number, string Name, FieldShape Shape, string Type, UnsetRule Unset)
{
    /// <summary>Whether JSON has its fields in its place.</summary>
    public bool IsInline => Name == "-";

    public bool IsVarint => Shape != FieldShape.Map && Type is "int" or "bool";
}
