namespace Netcd.Platform;

/// <summary>A row of the system's list of processes.</summary>
/// <param name="Id">Its ID, which a later process may get again.</param>
/// <param name="ParentId">The ID of its parent, which changes when that exits.</param>
/// <param name="GroupId">The ID of its process group.</param>
/// <param name="StartTime">In the system's own format. With the ID, it identifies the process.</param>
public readonly record struct ProcessEntry(int Id, int ParentId, int GroupId, string StartTime);
