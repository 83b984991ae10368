namespace Netcd.Server.Options;

/// <summary>Responds to a damaged peer's request for revisions or entries. Returns null to refuse it.</summary>
public delegate Task<byte[]?> PieceResponder(ReadOnlyMemory<byte> request);
