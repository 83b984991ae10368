using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Chooses how far back a writer keeps its timeline. Only a flag that is given lowers that. Every call blocks.</summary>
/// <param name="archive">The archive, which remembers the choice.</param>
/// <param name="options">The writer's options.</param>
/// <param name="readLongest">Returns the longest retention that the writer or a peer has, be it by default.</param>
/// <param name="logger">Is told of a retention that no flag names.</param>
internal sealed class RetentionChoice(ArchiveStore archive, ArchiveOptions options, Func<TimeSpan> readLongest, ILogger logger)
{
    /// <summary>For a retention that is known only to be longer than the default. It is never noted.</summary>
    private static readonly TimeSpan Unknown = TimeSpan.FromDays(365_000);

    private TimeSpan _logged;

    /// <summary>Remembers the retention beside any other, and so cannot lower it.</summary>
    public void Note(OpenChain chain)
    {
        var notes = RetentionNote.List(archive);
        Add(Choose(chain, notes), notes);
    }

    /// <summary>Returns the retention by which the writer may delete, and remembers it in place of any other.</summary>
    public TimeSpan Settle(OpenChain chain)
    {
        var notes = RetentionNote.List(archive);
        var chosen = Choose(chain, notes);
        try
        {
            Add(chosen, notes);
            archive.TryDelete(notes.Where(note => note.TimelineId == chosen.TimelineId && note != chosen).Select(static note => $"{note}"));
        }
        catch (IOException)
        {
            // The object store may be full, which only the deletions end. The next run stores the note.
        }

        return chosen.Retention;
    }

    private RetentionNote Choose(OpenChain chain, List<RetentionNote> notes)
    {
        var chosen = new RetentionNote(chain.Name.TimelineId, readLongest());
        if (options.Retention is not null)
        {
            return chosen;
        }

        // A restored cluster has a new timeline, and may have lost the flag with its machines.
        var own = notes.FindAll(note => note.TimelineId == chosen.TimelineId);
        var remembered = own is []
            ? ShowsLongerRetention(chain) ? Unknown : notes.Select(static note => note.Retention).DefaultIfEmpty().Max()
            : own.Max(static note => note.Retention);
        if (remembered <= chosen.Retention)
        {
            return chosen;
        }

        if (_logged != remembered)
        {
            _logged = remembered;
            Log(remembered);
        }

        return chosen with { Retention = remembered };
    }

    /// <summary>For a timeline without a note. The default leaves one base from before its period, so two prove a longer one.</summary>
    private bool ShowsLongerRetention(OpenChain chain) => archive.ListBases().Count(name => name.Chain.TimelineId == chain.Name.TimelineId
        && TimeSpan.FromMilliseconds(chain.FromMs - name.TakenMs) > ArchiveOptions.DefaultRetention + TimeSpan.FromDays(1)) > 1;

    private void Log(TimeSpan remembered)
    {
        if (remembered == Unknown)
        {
            MemberLog.RetentionIsUnknown(logger);
        }
        else
        {
            MemberLog.RetentionIsRemembered(logger, Math.Round(remembered.TotalDays, digits: 1));
        }
    }

    private void Add(RetentionNote note, List<RetentionNote> existing)
    {
        if (note.Retention != Unknown && !existing.Contains(note))
        {
            archive.CreateNote($"{note}");
        }
    }
}
