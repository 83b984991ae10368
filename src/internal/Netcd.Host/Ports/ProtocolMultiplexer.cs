using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Host.Ports;

/// <summary>
/// Lets several protocols share a port: it peeks at the first bytes of a connection and picks the handler. It detects TLS by its
/// first record, and HTTP/2 by its preface (RFC 9113 §3.4).
/// </summary>
/// <param name="branches">The other protocols, each with a prefix that no HTTP/1 request has.</param>
/// <param name="http">Handles every other connection.</param>
/// <param name="time">Times out silent connections.</param>
internal sealed class ProtocolMultiplexer(
    IReadOnlyList<(byte[] Prefix, ConnectionHandler Handler)> branches, ConnectionHandler http, TimeProvider time)
    : ConnectionHandler
{
    /// <summary>The same as the timeout of a first request.</summary>
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromMinutes(1);

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        if (await ChooseAsync(connection) is { } handler)
        {
            await handler.OnConnectedAsync(connection);
        }
    }

    /// <summary>Returns null if the client disconnects or stays silent, or the server stops.</summary>
    private async Task<ConnectionHandler?> ChooseAsync(ConnectionContext connection)
    {
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var deadline = new CancellationTokenSource(FirstBytesTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopping);
        var input = connection.Transport.Input;
        var seenBytes = 0L;
        try
        {
            while (true)
            {
                var read = await input.ReadAsync(linked.Token);
                var bytes = read.Buffer;
                if (read.IsCompleted || read.IsCanceled || !branches.Any(branch => IsPartial(bytes, branch.Prefix)))
                {
                    var handler = branches.FirstOrDefault(branch => StartsWith(bytes, branch.Prefix)).Handler ?? http;
                    var isEmpty = bytes.IsEmpty;
                    input.AdvanceTo(bytes.Start, bytes.GetPosition(seenBytes)); // The next read returns them at once.
                    return isEmpty ? null : handler;
                }

                seenBytes = bytes.Length;
                input.AdvanceTo(bytes.Start, bytes.End);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private static bool StartsWith(ReadOnlySequence<byte> bytes, byte[] prefix) =>
        bytes.Length >= prefix.Length && bytes.Slice(0, prefix.Length).ToArray().AsSpan().SequenceEqual(prefix);

    /// <summary>Whether the bytes may still become that prefix.</summary>
    private static bool IsPartial(ReadOnlySequence<byte> bytes, byte[] prefix) =>
        bytes.Length < prefix.Length && prefix.AsSpan().StartsWith(bytes.ToArray());
}
