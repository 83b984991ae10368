namespace Netcd.Api.V2.Keys;

/// <summary>Validates the parameters of a v2 keys request in etcd's order. The first invalid one determines the error.</summary>
internal static class V2RequestParser
{
    /// <summary>Returns null on success. Otherwise returns the error, and <paramref name="request"/> must not be used.</summary>
    public static V2Error? Parse(V2Form form, bool isGet, out V2Request request)
    {
        if (form.IsEmpty)
        {
            request = V2Request.Default;
            return null;
        }

        var reader = new V2ParameterReader(form);
        var prevIndex = reader.Index(V2Parameter.PrevIndex, V2Errors.InvalidPrevIndex);
        var waitIndex = reader.Index(V2Parameter.WaitIndex, V2Errors.InvalidWaitIndex);
        var recursive = reader.Flag(V2Parameter.Recursive, V2Errors.InvalidRecursive);
        var sorted = reader.Flag(V2Parameter.Sorted, V2Errors.InvalidSorted);
        var wait = reader.Flag(V2Parameter.Wait, V2Errors.InvalidWait);
        var directory = reader.Flag(V2Parameter.Dir, V2Errors.InvalidDir);
        var quorum = reader.Flag(V2Parameter.Quorum, V2Errors.InvalidQuorum);
        var stream = reader.Flag(V2Parameter.Stream, V2Errors.InvalidStream);
        reader.FailIf(wait is true && !isGet, V2Errors.WaitWithoutGet);
        reader.FailIf(form.HasEmpty(V2Parameter.PrevValue), V2Errors.EmptyPrevValue);
        var noValueOnSuccess = reader.Flag(V2Parameter.NoValueOnSuccess, V2Errors.InvalidNoValueOnSuccess);
        var ttlSeconds = form.HasEmpty(V2Parameter.Ttl) // etcd treats "ttl=" as no TTL, unlike the other numeric parameters.
            ? null
            : reader.Number(V2Parameter.Ttl, V2Errors.InvalidTtl);
        var prevExist = reader.Flag(V2Parameter.PrevExist, V2Errors.InvalidPrevExist);
        var refresh = reader.Flag(V2Parameter.Refresh, V2Errors.InvalidRefresh);
        var hints = reader.Flag(V2Parameter.Hints, V2Errors.InvalidHints);
        var value = form[V2Parameter.Value];
        reader.FailIf(refresh is true && value.Length > 0, V2Errors.ValueOnRefresh);
        reader.FailIf(refresh is true && ttlSeconds is null, V2Errors.NoTtlOnRefresh);

        request = new V2Request
        {
            PrevIndex = prevIndex,
            WaitIndex = waitIndex,
            Recursive = recursive is true,
            Sorted = sorted is true,
            Wait = wait is true,
            Directory = directory is true,
            Quorum = quorum is true,
            Stream = stream is true,
            Hints = hints is true,
            PrevValue = form.Has(V2Parameter.PrevValue) ? form[V2Parameter.PrevValue] : [],
            NoValueOnSuccess = noValueOnSuccess is true,
            TtlSeconds = ttlSeconds,
            PrevExist = prevExist,
            Refresh = refresh,
            Value = value,
        };
        return reader.Error;
    }
}
