namespace Netcd.Http.Requests;

/// <summary>One header line of a request.</summary>
internal readonly record struct HeaderField(HeadRange Name, HeadRange Value);
