using Netcd.GoText;

namespace Netcd.Store.V2.Json;

/// <summary>Writes the fields of a node's JSON object in order, omitting empty ones.</summary>
internal static class NodeFields
{
    /// <summary>Opens the object and writes <paramref name="key"/> unless it is empty. Returns whether it wrote a field.</summary>
    public static bool OpenWithKey(ref GoJsonWriter json, ReadOnlySpan<byte> key)
    {
        if (key.IsEmpty)
        {
            json.Raw("{"u8);
            return false;
        }

        json.Raw("{\"key\":"u8);
        json.Text(key);
        return true;
    }

    /// <summary>Writes the value or <c>dir</c>, and the expiration.</summary>
    public static void WriteState(
        ref GoJsonWriter json, bool first, byte[]? value, bool directory, long expirationNs, long offsetNs, long ttl)
    {
        if (value is not null)
        {
            json.Raw(first ? "\"value\":"u8 : ",\"value\":"u8);
            json.Text(value);
            first = false;
        }

        if (directory)
        {
            json.Raw(first ? "\"dir\":true"u8 : ",\"dir\":true"u8);
        }

        if (expirationNs != 0)
        {
            json.Raw(",\"expiration\":"u8);
            json.Time(expirationNs + offsetNs);
        }

        if (ttl != 0)
        {
            json.Raw(",\"ttl\":"u8);
            json.Number(ttl);
        }
    }

    /// <summary>Writes the indexes and closes the object.</summary>
    public static void CloseWithIndexes(ref GoJsonWriter json, ulong modifiedIndex, ulong createdIndex)
    {
        if (modifiedIndex != 0)
        {
            json.Raw(",\"modifiedIndex\":"u8);
            json.Number(modifiedIndex);
        }

        if (createdIndex != 0)
        {
            json.Raw(",\"createdIndex\":"u8);
            json.Number(createdIndex);
        }

        json.Raw("}"u8);
    }
}
