using System.Globalization;
using System.Net;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport.Framing;
using Netcd.Transport.Inbound;

namespace Netcd.Transport.Outbound;

/// <summary>Dials one stream of a peer, reads its messages, and redials whenever the connection ends.</summary>
internal sealed class PeerStreamReader(PeerContext contact, StreamKind kind, MessageIntake intake)
{
    /// <summary>A broken stream is redialed soon, to find out whether the peer has exited. The delay then doubles.</summary>
    private const int RedialMsMin = 10;
    private const int RedialMsMax = 100;

    private const int DuplicateRedialMs = 1000;

    /// <summary>After so many bytes the reader leaves its thread, which may be the socket thread of other connections.</summary>
    private const int BurstBytesMax = 256 * 1024;

    /// <summary>The peer sends a link heartbeat every 5/3 s.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    private readonly string _source = StreamKinds.NameOf(kind);

    private LocalMember Local => contact.Local;

    public async Task RunAsync(CancellationToken stopped)
    {
        var redialMs = RedialMsMax;
        var wasEstablished = false;
        while (true)
        {
            while (contact.IsExcluded)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(DuplicateRedialMs), Local.Time, stopped);
            }

            var url = contact.Urls.Current;
            var isEstablished = false;
            var isDuplicate = false;
            try
            {
                using var response = await DialAsync(url, stopped);
                isEstablished = wasEstablished = true;
                Local.Quarantine.OnAdmitted(contact.Member);
                contact.MarkActive();
                contact.LogStateChange($"established {kind} reader", suppressed => TransportLog.Established(
                    Local.Logger, contact.Member, _source, "reader", suppressed));
                await ReadAsync(response, stopped);
            }
            catch (Exception failure) when (PeerFailures.IsPeerError(failure))
            {
                if (isEstablished)
                {
                    contact.LogStateChange($"lost {kind} reader", suppressed => TransportLog.Lost(
                        Local.Logger, contact.Member, _source, "reader", suppressed));
                }
                else
                {
                    contact.Urls.MarkUnreachable(url);
                }

                var classified = PeerFailures.Classify(failure, url);
                isDuplicate = classified.Cause == PeerFailure.Duplicate;
                if (isDuplicate)
                {
                    Local.Quarantine.OnRefused(contact.Member);
                }

                contact.MarkInactive(isEstablished ? "read" : "dial", _source, classified);
                if (wasEstablished && classified.Cause == PeerFailure.Refused)
                {
                    wasEstablished = false; // Once per broken stream: a peer that refuses dials may still send by POST.
                    Local.Receiver.ReportConnectionRefused(contact.Member);
                }
            }

            redialMs = isDuplicate ? DuplicateRedialMs : isEstablished ? RedialMsMin : Math.Min(2 * redialMs, RedialMsMax);
            await Task.Delay(TimeSpan.FromMilliseconds(redialMs), Local.Time, stopped);
        }
    }

    private async Task<HttpResponseMessage> DialAsync(Uri url, CancellationToken stopped)
    {
        using var deadline = new CancellationTokenSource(Local.Options.DialTimeout + Local.Options.Extend(ReadTimeout), Local.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopped);
        var path = $"/raft/stream/{StreamKinds.PathOf(kind)}/{Local.Options.Id}";
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, path);
        PeerHeaders.Add(request, Local);
        PeerHeaders.AddRecipient(request, contact.Member);
        try
        {
            var response = await Local.Http.SendAsync(request, linked.Token);
            try
            {
                await CheckAsync(response, url, linked.Token);
                return response;
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }
        catch (OperationCanceledException) when (!stopped.IsCancellationRequested)
        {
            throw new TimeoutException("no response in time");
        }
    }

    private async Task CheckAsync(HttpResponseMessage response, Uri url, CancellationToken cancellationToken)
    {
        var cluster = PeerHeaders.Value(response, PeerHeaders.ClusterId);
        if (ulong.TryParse(cluster, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id))
        {
            contact.Traffic.RecordCluster(new ClusterId(id), Local.Options.ClusterId);
        }

        if (response.StatusCode != HttpStatusCode.OK)
        {
            await PeerErrorResponses.ThrowAsync(response, url, contact.Member, Local, cancellationToken);
        }

        if (PeerHeaders.Value(response, PeerHeaders.Version) is null)
        {
            throw new PeerRefusedException(new PeerFailure(
                "unsupported", "unsupported stream type", $"what listens at {url} is not a member of etcd 2.1 or later"));
        }
    }

    private async Task ReadAsync(HttpResponseMessage response, CancellationToken stopped)
    {
        await using var body = await response.Content.ReadAsStreamAsync(stopped);
        using var input = new FrameReader(body, Local.Time, Local.Options.Extend(ReadTimeout), stopped);
        var decoder = StreamKinds.CreateDecoder(kind, contact.Member, Local.Options.Id);
        var countedBytes = 0L;
        var yieldedAtBytes = 0L;
        while (!contact.IsExcluded)
        {
            if (countedBytes - yieldedAtBytes >= BurstBytesMax)
            {
                yieldedAtBytes = countedBytes;
                await Task.Yield();
            }

            var next = await decoder.ReadAsync(input);
            contact.Traffic.AddReceived(input.ReceivedBytes - countedBytes);
            countedBytes = input.ReceivedBytes;
            if (next is not { } message)
            {
                input.Shrink(); // At each link heartbeat, so that a series of large messages shares one buffer.
                continue;
            }

            if (message.Type == MessageType.Snapshot)
            {
                throw new FrameException("a snapshot message is not allowed on a stream");
            }

            using var scope = input.IsDrained ? RunQueue.Enter() : default; // For a burst, it pays to wake the driver.
            intake.TryDeliver(message, contact);
        }
    }
}
