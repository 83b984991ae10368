namespace Netcd.Disk.Backend.Bolt;

/// <summary>Stores the nodes of a bbolt file.</summary>
internal interface IBoltPages
{
    int PageBytes { get; }

    /// <summary>Whether it only counts pages, and needs no values.</summary>
    bool IsMeasuring => false;

    /// <summary>Whether a node that it has stored before costs nothing, so that leaves should end at the same keys each time.</summary>
    bool ReusesNodes => false;

    BoltPointer Add(BoltNode node);
}
