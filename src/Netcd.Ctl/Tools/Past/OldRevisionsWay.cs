namespace Netcd.Ctl.Tools.Past;

/// <summary>How the old revisions of a running cluster are read.</summary>
internal enum OldRevisionsWay
{
    Watch,

    /// <summary>The previous values are read one by one. With a watch, etcd would load all those of a deleted range at once.</summary>
    WatchWithoutPrevious,

    Snapshot,
}
