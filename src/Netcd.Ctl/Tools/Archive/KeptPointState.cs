using System.Text.Json;
using Netcd.Ctl.Output;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>A kept point as the commands show it. Its time is that of its last write, and never that of its upload.</summary>
/// <param name="Name">Its base.</param>
/// <param name="Span">What it restores; null if it cannot be read.</param>
/// <param name="Fault">Why it cannot be read.</param>
internal sealed record KeptPointState(BaseName Name, ArchiveSpan? Span, ArchiveException? Fault)
{
    /// <summary>A former key is no damage.</summary>
    public bool IsDamaged => Fault is { HasOtherKey: false };

    public static IReadOnlyList<KeptPointState> ReadAll(ArchiveSession session) =>
        [.. session.KeptPoints.Select(name => Read(session.Store, name))];

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("kept", Name.KeptAs);
        json.WriteString("history", Name.Chain.TimelineId);
        json.WriteString("cluster", $"{Name.Chain.Cluster:x}");
        if (Span is { } span)
        {
            ArchiveCommands.WritePoint(json, span.Last);
            json.WriteBoolean("mayBeOlder", span.EndsInDoubt);
        }
        else
        {
            json.WriteString("fault", Fault?.Message);
        }
    }

    public override string ToString() => SingleLine.Escape($"{Name.KeptAs} of history {Name.Chain.TimelineId}: " + Span switch
    {
        null => Fault?.Message.TrimEnd('.'),
        { EndsInDoubt: true } => $"revision {Span.Last.Revision}, timed by a clock that may be wrong",
        _ => $"{Span.Last}",
    });

    public static KeptPointState Read(ArchiveStore archive, BaseName name)
    {
        try
        {
            return new(name, ArchiveSpan.ReadKept(archive, name), Fault: null);
        }
        catch (ArchiveException fault)
        {
            return new(name, Span: null, fault);
        }
    }
}
