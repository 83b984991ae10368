namespace Netcd.Kubernetes.Nodes;

/// <summary>An immutable part of a stored object, whose fields have their JSON names. A value of another type reads as empty.</summary>
public abstract class ObjectNode
{
    public abstract string Text { get; }

    /// <summary>1 for <c>true</c>.</summary>
    public abstract long Number { get; }

    public abstract byte[] Bytes { get; }

    /// <summary>Null unless it is a time.</summary>
    public abstract DateTimeOffset? Time { get; }

    public abstract ReadOnlyMemory<byte> Encoded { get; }

    public ObjectNode? this[string field] => Stored(field).LastOrDefault();

    /// <summary>Returns the items of a list.</summary>
    public virtual IEnumerable<ObjectNode> Items(string field) => Stored(field);

    /// <summary>Returns a field as <see cref="With"/> takes it.</summary>
    public abstract IEnumerable<ObjectNode> Stored(string field);

    /// <summary>Replaces a field, or removes it. All other fields keep their bytes.</summary>
    public abstract ObjectNode With(string field, params IEnumerable<ObjectNode> stored);

    public abstract ObjectNode WithBytes(string field, byte[] bytes);

    public abstract ObjectNode WithText(string field, string text);

    public abstract ObjectNode WithNumber(string field, long number);

    /// <summary>Sets a <c>MicroTime</c>.</summary>
    public abstract ObjectNode WithTime(string field, DateTimeOffset time);
}
