using Netcd.Embedded.Tls;

namespace Netcd.Embedded;

/// <summary>Validates the options before anything is opened or created.</summary>
internal static class EmbeddedOptionsValidator
{
    private const int HeartbeatsMin = 5;
    private const int HeartbeatsMax = 500;

    public static IEnumerable<string> ProblemsOf(EmbeddedMemberOptions options)
    {
        if (options.Name.Length == 0 || options.Name.Contains(',') || options.Name.Contains('='))
        {
            yield return $"{nameof(options.Name)} is '{options.Name}'; it must be a name without commas and equal signs.";
        }

        if (options.DataDirectory.Length == 0)
        {
            yield return $"{nameof(options.DataDirectory)} is empty; give the member its own directory.";
        }

        var problems = ProblemsOf(nameof(options.ListenClientUrls), options.ListenClientUrls, nameof(options.ClientTls), options.ClientTls)
            .Concat(ProblemsOf(nameof(options.ListenPeerUrls), options.ListenPeerUrls, nameof(options.PeerTls), options.PeerTls))
            .Concat(UrlList.Parse(options.AdvertiseClientUrls).Select(UrlList.ProblemOf).OfType<string>()
                .Select(problem => $"{nameof(options.AdvertiseClientUrls)}: {problem}."))
            .Concat(UrlList.Parse(options.Cors).Where(static origin => !Api.Cors.IsOrigin(origin))
                .Select(origin => $"{nameof(options.Cors)}: '{origin}' is neither * nor an origin like https://example.com."))
            .Concat(ProblemsOfCluster(options))
            .Concat(ProblemsOfTiming(options))
            .Concat(ProblemsOfRetention(options));
        foreach (var problem in problems)
        {
            yield return problem;
        }
    }

    private static IEnumerable<string> ProblemsOf(string name, string text, string tlsName, EmbeddedTls? tls)
    {
        var urls = UrlList.Parse(text);
        if (urls.Length == 0)
        {
            yield return $"{name} is empty; give at least one URL.";
        }

        foreach (var problem in urls.Select(UrlList.ProblemOf).OfType<string>())
        {
            yield return $"{name}: {problem}.";
        }

        if (tls is null && urls.Any(UrlList.IsSecure))
        {
            yield return $"{name} has an https URL, but {tlsName} has no certificate for it.";
        }

        if (tls is { Certificate.HasPrivateKey: false })
        {
            yield return $"{tlsName} has a certificate without its private key; load both, "
                + "for example with X509Certificate2.CreateFromPemFile.";
        }
    }

    private static IEnumerable<string> ProblemsOfCluster(EmbeddedMemberOptions options)
    {
        const string Name = nameof(options.InitialCluster);
        var cluster = UrlList.ParseCluster(options.InitialCluster);
        foreach (var problem in cluster.SelectMany(member => member).Select(UrlList.ProblemOf).OfType<string>())
        {
            yield return $"{Name}: {problem}.";
        }

        if (cluster.Count > 0 && !cluster.Contains(options.Name))
        {
            yield return $"{Name} has no member '{options.Name}'; it must list this one, too.";
        }

        if (cluster.SelectMany(member => member).GroupBy(url => url).FirstOrDefault(same => same.Count() > 1) is { } duplicate)
        {
            yield return $"{Name} has {duplicate.Key} more than once.";
        }

        if (options.JoinsExisting && cluster.Count < 2)
        {
            yield return $"{nameof(options.JoinsExisting)} is set, but {Name} does not list the members that are there already.";
        }
    }

    private static IEnumerable<string> ProblemsOfTiming(EmbeddedMemberOptions options)
    {
        var heartbeats = options.HeartbeatInterval > TimeSpan.Zero ? options.ElectionTimeout / options.HeartbeatInterval : 0;
        if (heartbeats is < HeartbeatsMin or > HeartbeatsMax)
        {
            yield return $"{nameof(options.ElectionTimeout)} is {options.ElectionTimeout.TotalMilliseconds} ms; "
                + $"it must be {HeartbeatsMin} to {HeartbeatsMax} times {nameof(options.HeartbeatInterval)}.";
        }

        if (options.WarningApplyDuration <= TimeSpan.Zero)
        {
            yield return $"{nameof(options.WarningApplyDuration)} is {options.WarningApplyDuration}; it must be positive.";
        }

        if (options.WarningUnaryRequestDuration <= TimeSpan.Zero)
        {
            yield return $"{nameof(options.WarningUnaryRequestDuration)} is {options.WarningUnaryRequestDuration}; it must be positive.";
        }

        if (options.SnapshotCount < 1)
        {
            yield return $"{nameof(options.SnapshotCount)} is {options.SnapshotCount}; it must be at least 1.";
        }
    }

    private static IEnumerable<string> ProblemsOfRetention(EmbeddedMemberOptions options)
    {
        if (options.RetentionPeriod < TimeSpan.Zero)
        {
            yield return $"{nameof(options.RetentionPeriod)} is {options.RetentionPeriod}; it must not be negative.";
        }

        if (options.RetentionRevisions < 0)
        {
            yield return $"{nameof(options.RetentionRevisions)} is {options.RetentionRevisions}; it must not be negative.";
        }

        if (options.RetentionPeriod > TimeSpan.Zero && options.RetentionRevisions > 0)
        {
            yield return $"{nameof(options.RetentionPeriod)} and {nameof(options.RetentionRevisions)} are both set; choose one.";
        }
    }
}
