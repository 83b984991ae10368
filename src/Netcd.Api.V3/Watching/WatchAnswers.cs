using System.Buffers;
using Google.Protobuf;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc.History;
using Netcd.Server.Scheduling;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Watching;

/// <summary>Sends what watches have to say, one answer after the other.</summary>
/// <param name="headers">Names this member in answers.</param>
/// <param name="counts">Counts what is sent.</param>
/// <param name="watches">The watches of the stream.</param>
/// <param name="output">Takes the answers.</param>
/// <param name="bytesMax">How long an answer to a client may be that takes it in pieces.</param>
internal sealed class WatchAnswers(AnswerHeaders headers, KeyCounts counts, WatchSet watches, IWatchOutput output, int bytesMax)
{
    private const long NoWatch = -1;
    private const int HeldBytesMax = 64 * 1024;
    private const int HeaderBytesMax = 64;
    private const int NumbersBytesMax = 128; // Of an answer with its header.
    private const int EventHeadBytesMax = 6;

    private int _heldBytes;
    private Task _leaving = Task.CompletedTask;

    public ValueTask CreatedAsync(long id, long revision) =>
        SendAsync(new WatchResponse { WatchId = id, Created = true }, revision);

    public ValueTask RefusedAsync(string reason, long revision) => SendAsync(
        new WatchResponse { WatchId = NoWatch, Created = true, Canceled = true, CancelReason = reason }, revision);

    public ValueTask CancelledAsync(long id, long revision) =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true }, revision);

    /// <summary>Tells that a watch ends because history that it has not seen is gone.</summary>
    public ValueTask CompactedAsync(long id, long compacted) =>
        SendAsync(new WatchResponse { WatchId = id, Canceled = true, CompactRevision = compacted }, revision: 0);

    /// <summary>Tells that a watch has seen everything up to a revision.</summary>
    public ValueTask ProgressAsync(long id, long revision) => SendAsync(new WatchResponse { WatchId = id }, revision);

    /// <summary>Tells that all watches of the stream have seen everything up to a revision.</summary>
    public ValueTask ProgressOfAllAsync(long revision) => ProgressAsync(NoWatch, revision);

    /// <summary>Tells a watch what happened.</summary>
    /// <param name="watch">The watch to tell.</param>
    /// <param name="changes">At least one change.</param>
    /// <param name="revision">The newest revision that was looked at.</param>
    public async ValueTask EventsAsync(Watch watch, List<KeyChange> changes, long revision)
    {
        watch.WasTold = true;
        counts.CountEvents(changes.Count);
        counts.ChangePendingEvents(changes.Count);
        try
        {
            await SendAsync(watch, changes, revision);
        }
        finally
        {
            counts.ChangePendingEvents(-changes.Count);
        }
    }

    /// <summary>
    /// Has all that was sent leave. To be called before a wait: one answer at a time would cost a system call for each. A slow client is
    /// waited for when there is more to send.
    /// </summary>
    public void Flush()
    {
        if (_heldBytes > 0)
        {
            _heldBytes = 0;
            _leaving = output.FlushAsync();
        }
    }

    private async ValueTask SendAsync(Watch watch, List<KeyChange> changes, long revision)
    {
        for (var (first, next) = (0, 0); next < changes.Count; first = next)
        {
            var bytes = 0;
            do
            {
                bytes += EventAnswers.BytesOf(changes[next], watch.WithPrevious);
                next++;
            }
            while (next < changes.Count
                && !(watch.TakesFragments && bytes + EventAnswers.BytesOf(changes[next], watch.WithPrevious) >= bytesMax));

            await LongWork.ToAnswer(next - first, bytes);
            var answer = ArrayPool<byte>.Shared.Rent(NumbersBytesMax + bytes + ((next - first) * EventHeadBytesMax));
            try
            {
                await SendAsync(answer.AsMemory(0, Write(answer, watch, changes, first, next, revision)));
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(answer);
            }
        }
    }

    /// <summary>Writes a <c>WatchResponse</c> with some of the changes.</summary>
    private int Write(Span<byte> answer, Watch watch, List<KeyChange> changes, int first, int end, long revision)
    {
        var header = new AnswerFields(stackalloc byte[HeaderBytesMax]);
        headers.Write(ref header, revision);
        var fields = new AnswerFields(answer);
        fields.Bytes(field: 1, header.Written);
        fields.Number(field: 2, (ulong)watch.Id);
        fields.Number(field: 7, end < changes.Count ? 1u : 0u); // More of them follow.
        for (var i = first; i < end; i++)
        {
            fields.Begin(field: 11, EventAnswers.BytesOf(changes[i], watch.WithPrevious));
            EventAnswers.Write(ref fields, changes[i], watch.WithPrevious);
        }

        return fields.Length;
    }

    private ValueTask SendAsync(WatchResponse answer, long revision)
    {
        answer.Header = new ResponseHeader { Revision = revision };
        headers.Complete(answer.Header);
        return SendAsync(answer.ToByteArray());
    }

    private async ValueTask SendAsync(ReadOnlyMemory<byte> answer)
    {
        await WaitAsync(new ValueTask(_leaving));
        await WaitAsync(output.SendAsync(answer));
        _heldBytes += answer.Length;
        if (_heldBytes > HeldBytesMax)
        {
            Flush();
        }
    }

    /// <summary>Waits for the client, whose watches are slow meanwhile.</summary>
    private ValueTask WaitAsync(ValueTask taken) => taken.IsCompleted ? taken : WaitForClientAsync(taken);

    private async ValueTask WaitForClientAsync(ValueTask taken)
    {
        var slow = watches.All.Count;
        counts.ChangeSlowWatches(slow);
        try
        {
            await taken;
        }
        finally
        {
            counts.ChangeSlowWatches(-slow);
        }
    }
}
