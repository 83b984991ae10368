using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>What has arrived from a member within about a tenth of a second.</summary>
/// <param name="Time">When the last of the events arrived.</param>
/// <param name="Revision">The last revision that has arrived so far.</param>
/// <param name="Messages">The encoded responses of the watch. They hold whole revisions.</param>
/// <param name="Ttls">The granted TTL of each lease in the events; 0 for one that has ended.</param>
/// <param name="Confirmations">The linearizable reads that have ended meanwhile.</param>
internal sealed record Arrival(
    ClockReading Time, long Revision, ReadOnlyMemory<byte> Messages, IReadOnlyDictionary<long, long> Ttls,
    IReadOnlyList<Confirmation> Confirmations)
{
    public static Arrival Decode(byte[] content)
    {
        using var input = new BinaryReader(new MemoryStream(content));
        var time = ReadTime();
        var revision = input.ReadInt64();
        var ttls = Enumerable.Range(0, input.ReadInt32()).ToDictionary(_ => input.ReadInt64(), _ => input.ReadInt64());
        var confirmations = Enumerable.Range(0, input.ReadInt32()).Select(_ => new Confirmation(
            input.ReadInt64(), ReadTime(), input.ReadInt64(), new RaftCount(input.ReadUInt64(), input.ReadInt64()))).ToList();
        return new Arrival(time, revision, content.AsMemory((int)input.BaseStream.Position), ttls, confirmations);

        ClockReading ReadTime() => new(input.ReadInt64(), input.ReadUInt32());
    }

    public ReadOnlyMemory<byte> Encode()
    {
        const int HeadBytesHint = 256;
        var content = new MemoryStream(Messages.Length + HeadBytesHint + (Ttls.Count * 2 * sizeof(long)));
        using var output = new BinaryWriter(content);
        WriteTime(Time);
        output.Write(Revision);
        output.Write(Ttls.Count);
        foreach (var (lease, ttl) in Ttls)
        {
            output.Write(lease);
            output.Write(ttl);
        }

        output.Write(Confirmations.Count);
        foreach (var confirmation in Confirmations)
        {
            output.Write(confirmation.StartedAt);
            WriteTime(confirmation.Time);
            output.Write(confirmation.Revision);
            output.Write(confirmation.Raft.Term);
            output.Write(confirmation.Raft.IndexOverRevision);
        }

        output.Write(Messages.Span);
        return content.GetBuffer().AsMemory(0, (int)content.Length);

        void WriteTime(ClockReading time)
        {
            output.Write(time.Ms);
            output.Write(time.Clock);
        }
    }
}

/// <summary>A linearizable read. It proves that the cluster had acknowledged no later revision when the read began.</summary>
/// <param name="StartedAt">When it began, on the monotonic clock.</param>
/// <param name="Time">The same on the system clock.</param>
/// <param name="Revision">The revision that it has returned.</param>
/// <param name="Raft">A lower bound of the cluster's count.</param>
internal sealed record Confirmation(long StartedAt, ClockReading Time, long Revision, RaftCount Raft);
