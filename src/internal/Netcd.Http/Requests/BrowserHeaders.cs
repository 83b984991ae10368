using System.Text;

namespace Netcd.Http.Requests;

/// <summary>Tells a web page from a program, by what a page can neither set nor remove (decision 24).</summary>
/// <remarks>
/// A page may give Accept-Language any value, and in Firefox also User-Agent. It cannot remove or move a header that the browser sends,
/// and it cannot touch Host, Connection, Accept-Encoding or Sec-Fetch-Mode. The fetch of Node.js and of Deno is the hard case, since it
/// sends a language too.
/// </remarks>
internal static class BrowserHeaders
{
    /// <summary>Whether a browser sends the request to a name that it does not trust. A page cannot hide that.</summary>
    public static bool AreOfInsecurePage(RequestHead head)
    {
        // Headless Chromium sends no language, but no page can change its User-Agent. PowerShell's begins with Mozilla too.
        var isBrowser = head.Value("User-Agent"u8).IndexOf("AppleWebKit/"u8) >= 0
            || (PositionOf(head, "Accept-Language"u8) >= 0 && !AreOfNode(head) && !AreOfDeno(head));

        // Browsers send this header only over TLS and to localhost.
        return isBrowser && head.Value("Sec-Fetch-Mode"u8).IsEmpty;
    }

    /// <summary>Node.js writes its own headers in lower case, and no browser does.</summary>
    private static bool AreOfNode(RequestHead head)
    {
        if (!IsSpelled(head, "accept-encoding"u8))
        {
            return false;
        }

        // HAProxy and Envoy write all names so, also a browser's, but they keep the order. Firefox begins with Host and User-Agent.
        var agent = PositionOf(head, "User-Agent"u8);
        return !IsSpelled(head, "host"u8) || PositionOf(head, "Connection"u8) == 1
            || (PositionOf(head, "Accept-Language"u8) < agent && agent < PositionOf(head, "Accept-Encoding"u8));
    }

    /// <summary>A browser that offers Brotli offers deflate too.</summary>
    private static bool AreOfDeno(RequestHead head) =>
        head.Value("Accept-Encoding"u8).SequenceEqual("gzip,br"u8) || head.Value("Accept-Encoding"u8).SequenceEqual("gzip, br"u8);

    private static bool IsSpelled(RequestHead head, ReadOnlySpan<byte> name) =>
        PositionOf(head, name) is >= 0 and var position && head.Fields[position].Name.Of(head.Text).SequenceEqual(name);

    /// <summary>Returns -1 if the header is absent.</summary>
    private static int PositionOf(RequestHead head, ReadOnlySpan<byte> name)
    {
        for (var position = 0; position < head.Fields.Length; position++)
        {
            if (Ascii.EqualsIgnoreCase(head.Fields[position].Name.Of(head.Text), name))
            {
                return position;
            }
        }

        return -1;
    }
}
