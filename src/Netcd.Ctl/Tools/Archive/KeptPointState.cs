using System.Text.Json;
using Netcd.Ctl.Output;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>A kept point as the commands show it. Its time is that of its last write, and never that of its upload.</summary>
/// <param name="Name">Its base.</param>
/// <param name="Span">What it restores; null if it does not.</param>
/// <param name="Fault">Why it does not restore.</param>
internal sealed record KeptPointState(BaseName Name, ArchiveSpan? Span, ArchiveException? Fault)
{
    /// <summary>A former key is no damage.</summary>
    public bool IsDamaged => Fault is { HasOtherKey: false };

    /// <summary>Also checks that each has its parts, and that its last reading has found no damage.</summary>
    public static IReadOnlyList<KeptPointState> ReadAll(ArchiveSession session)
    {
        var archive = session.Store;
        var readings = session.KeptPoints.Count > 0 ? new BaseReadings(archive) : null;
        var all = session.KeptPoints.Select(name => (NameCheck.FindLoss(archive, name) ?? readings?.FindFault(name)) is { } damage
            ? new KeptPointState(name, Span: null, new ArchiveException(damage))
            : Read(archive, name)).ToList();

        // One that was deleted meanwhile is not damaged.
        return all.Exists(static point => point.IsDamaged) ? [.. all.IntersectBy(archive.ListKept(), static point => point.Name)] : all;
    }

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
