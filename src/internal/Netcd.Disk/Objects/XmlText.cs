using System.Net;

namespace Netcd.Disk.Objects;

/// <summary>Reads the text elements of AWS's responses. The framework's XML reader would add megabytes to both programs.</summary>
internal static class XmlText
{
    public static string? Find(string xml, string element) => FindAll(xml, element).FirstOrDefault();

    public static IEnumerable<string> FindAll(string xml, string element) => xml.Split($"<{element}>").Skip(1)
        .Select(static rest => WebUtility.HtmlDecode(rest[..Math.Max(0, rest.IndexOf('<', StringComparison.Ordinal))]));
}
