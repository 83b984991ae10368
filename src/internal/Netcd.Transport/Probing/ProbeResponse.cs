using System.Text.Json;

namespace Netcd.Transport.Probing;

/// <summary>Parses the response to a probe: <c>{"OK":true,"Now":"..."}</c>.</summary>
internal static class ProbeResponse
{
    private const int BytesMax = 4096;

    /// <summary>Returns the peer's current time.</summary>
    /// <exception cref="IOException">The peer is unhealthy, or the body is not a probe response.</exception>
    public static async Task<DateTimeOffset> ReadAsync(Stream body, CancellationToken cancellationToken)
    {
        var bytes = new byte[BytesMax];
        var length = await body.ReadAtLeastAsync(bytes, BytesMax, throwOnEndOfStream: false, cancellationToken);
        try
        {
            using var response = JsonDocument.Parse(bytes.AsMemory(0, length));
            return response.RootElement.GetProperty("OK").GetBoolean()
                ? response.RootElement.GetProperty("Now").GetDateTimeOffset()
                : throw new IOException("the member reports that it is unhealthy");
        }
        catch (Exception failure)
            when (failure is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new IOException("invalid probe response", failure);
        }
    }
}
