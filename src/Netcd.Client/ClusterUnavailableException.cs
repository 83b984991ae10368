namespace Netcd.Client;

/// <summary>Thrown when no member could be reached, or a response was incomplete.</summary>
public sealed class ClusterUnavailableException : NetcdException
{
    internal ClusterUnavailableException(IReadOnlyList<EndpointFailure> failures, bool mayBeDone)
        : base(Describe(failures, mayBeDone), failures is [.., var last] ? last.Exception : null)
    {
        Failures = failures;
        MayBeDone = mayBeDone;
    }

    /// <summary>Each endpoint that was tried and why it failed, in the order of the attempts.</summary>
    public IReadOnlyList<EndpointFailure> Failures { get; }

    private static string Describe(IReadOnlyList<EndpointFailure> failures, bool mayBeDone) =>
        string.Join("; ", failures.Select(failure => $"{failure.Endpoint.OriginalString}: {failure.Reason}"))
        + (mayBeDone ? "; the change may have been applied anyway" : "");
}
