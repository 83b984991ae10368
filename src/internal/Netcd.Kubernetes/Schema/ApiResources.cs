namespace Netcd.Kubernetes.Schema;

/// <summary>What the table says of a built-in resource whose objects cannot be read.</summary>
public static class ApiResources
{
    /// <summary>Takes a plural, such as <c>cronjobs</c>. Returns null if the table lacks the resource.</summary>
    public static bool? HasStatus(string plural)
    {
        var versions = ApiType.All.Where(type => type.Value.FindField("metadata") is not null && PluralOf(type.Key) == plural).ToList();
        return versions is [] ? null : versions.Exists(static type => type.Value.FindField("status") is not null);
    }

    private static string PluralOf(string type) => type[(type.LastIndexOf('.') + 1)..].ToLowerInvariant() switch
    {
        "endpoints" => "endpoints",
        [.. var stem, 'y'] => $"{stem}ies",
        [.., 's'] kind => $"{kind}es",
        var kind => $"{kind}s",
    };
}
