namespace Netcd.Ctl.Tools.Undo.Kubernetes.Objects;

/// <summary>A field of the Kubernetes API, by its number in protobuf and its name in JSON.</summary>
internal readonly record struct Field(int Number, string Name);

/// <summary>An immutable part of a stored object, in either encoding. A value of another type reads as empty.</summary>
internal abstract class ObjectNode
{
    public abstract string Text { get; }

    /// <summary>1 for <c>true</c>.</summary>
    public abstract long Number { get; }

    public abstract byte[] Bytes { get; }

    /// <summary>Null unless it is a time.</summary>
    public abstract DateTimeOffset? Time { get; }

    public abstract ReadOnlyMemory<byte> Encoded { get; }

    public ObjectNode? this[Field field] => Stored(field).LastOrDefault();

    /// <summary>Returns the items of a list.</summary>
    public virtual IEnumerable<ObjectNode> Items(Field field) => Stored(field);

    /// <summary>Returns a field as <see cref="With"/> takes it.</summary>
    public abstract IEnumerable<ObjectNode> Stored(Field field);

    /// <summary>Replaces a field, or removes it. All other fields keep their bytes.</summary>
    public abstract ObjectNode With(Field field, params IEnumerable<ObjectNode> stored);

    public abstract ObjectNode WithBytes(Field field, byte[] bytes);

    public abstract ObjectNode WithText(Field field, string text);

    /// <summary>Sets a <c>MicroTime</c>.</summary>
    public abstract ObjectNode WithTime(Field field, DateTimeOffset time);
}
