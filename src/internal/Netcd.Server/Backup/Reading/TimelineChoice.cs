using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Reading;

/// <summary>Which timeline of a backup is meant.</summary>
public closed record TimelineChoice
{
    public sealed record Named(string Id) : TimelineChoice;

    /// <summary>A kept point. A bucket that keeps deleted objects may have several of one name, and then the rest must choose.</summary>
    public sealed record Kept(string Name, string? TimelineId, PointInTime Point) : TimelineChoice;

    /// <summary>That of the reader's cluster, or else the only one that nobody has dismissed. The newest may have lost its data.</summary>
    public sealed record TheOnlyOne(string? Own) : TimelineChoice;

    /// <summary>The one that clients used at a point in time, for a reader that can ask nobody.</summary>
    public sealed record AtThatTime(PointInTime Point) : TimelineChoice;
}

/// <summary>A choice fits no timeline, or several. Nothing is damaged.</summary>
public sealed class TimelineChoiceException(string message) : IOException(message);
