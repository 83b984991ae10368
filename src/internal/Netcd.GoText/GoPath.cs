namespace Netcd.GoText;

/// <summary>Cleans paths as Go's ServeMux does: the result is rooted, has no empty or dot segments, and keeps a trailing slash.</summary>
public static class GoPath
{
    public static bool IsClean(ReadOnlySpan<byte> path)
    {
        if (path.IsEmpty || path[0] != '/')
        {
            return false;
        }

        // Without "//" and "/." there is nothing to clean.
        return (path.IndexOf("//"u8) < 0 && path.IndexOf("/."u8) < 0) || path.SequenceEqual(Clean(path));
    }

    public static byte[] Clean(ReadOnlySpan<byte> path)
    {
        var cleaned = new byte[path.Length + 2];
        var length = 0;
        foreach (var range in path.Split((byte)'/'))
        {
            var segment = path[range];
            if (segment.IsEmpty || segment.SequenceEqual("."u8))
            {
                continue;
            }

            if (segment.SequenceEqual(".."u8))
            {
                length = Math.Max(0, cleaned.AsSpan(0, length).LastIndexOf((byte)'/'));
                continue;
            }

            cleaned[length++] = (byte)'/';
            segment.CopyTo(cleaned.AsSpan(length));
            length += segment.Length;
        }

        if (length == 0 || path[^1] == '/')
        {
            cleaned[length++] = (byte)'/';
        }

        return cleaned[..length];
    }
}
