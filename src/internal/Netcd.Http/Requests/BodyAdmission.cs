namespace Netcd.Http.Requests;

/// <summary>Waits for memory for a large body. Returns what releases it after the response, or null to refuse the request.</summary>
public delegate ValueTask<IDisposable?> BodyAdmission(long bodyBytes);
