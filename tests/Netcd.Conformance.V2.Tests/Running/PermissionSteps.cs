using Netcd.TestKit.Permissions;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>
/// Generates every request of the <see cref="PermissionMatrix"/> for every user. Known users authenticate with certificates, which
/// identify them as passwords do but are fast in etcd. Only the other logins use a password.
/// </summary>
internal static class PermissionSteps
{
    private const string Root = "root";
    private const string Stranger = "stranger";

    /// <summary>The top-level paths that contain all keys.</summary>
    private static readonly string[] TopLevelPaths = ["/a", "/ab", "/b", "/_top", "/A", "/a*"];

    /// <summary>A short list for wrong passwords, which are slow to verify.</summary>
    private static readonly string[] FewKeys = ["/", "/a/x"];

    public static IEnumerable<CorpusStep> All()
    {
        var (known, unknown) = (PermissionMatrix.Users.Where(user => user.IsKnown), PermissionMatrix.Users.Where(user => !user.IsKnown));
        return
        [
            Certificate(Root),
            .. SetUp(),
            .. known.SelectMany(user => StepsWithCertificate(user.Name, mayRead: user.Read.Count > 0, mayWrite: user.Write.Count > 0)),
            .. StepsWithCertificate(Root, mayRead: true, mayWrite: true),
            .. StepsWithCertificate(Stranger, mayRead: false, mayWrite: false),
            .. unknown.Where(user => user.Login.Length > 0).SelectMany(user => StepsWithPassword(user.Login)),
        ];
    }

    /// <summary>Returns the steps of one known user who may read and write.</summary>
    public static IEnumerable<CorpusStep> Of(string name) =>
        [Certificate(Root), .. SetUp(), .. StepsWithCertificate(name, mayRead: true, mayWrite: true)];

    private static IEnumerable<CorpusStep> SetUp() =>
    [
        .. CreateExistingKeys(),
        .. PermissionMatrix.SetUp().Select(request => Request("PUT", request.Path, login: "", request.Json)),
    ];

    private static IEnumerable<CorpusStep> StepsWithCertificate(string name, bool mayRead, bool mayWrite) =>
        RowsOf(name, mayRead, mayWrite).Select(step => step with { Location = $"with the certificate of {name}" });

    private static IEnumerable<CorpusStep> RowsOf(string name, bool mayRead, bool mayWrite)
    {
        yield return Certificate(name);
        foreach (var request in PermissionMatrix.Requests)
        {
            foreach (var step in PermissionMatrix.Keys.SelectMany(key => StepsFor(request, key, login: "", mayRead)))
            {
                yield return step;
            }

            if (mayWrite && !request.IsRead)
            {
                yield return Certificate(Root);
                foreach (var step in TopLevelPaths.Select(top => Request("DELETE", $"/v2/keys{top}?recursive=true", login: "", body: null))
                    .Concat(CreateExistingKeys()))
                {
                    yield return step;
                }

                yield return Certificate(name);
            }
        }

        foreach (var (method, path) in PermissionMatrix.ForRoot.Where(
            request => name != Root || request != ("DELETE", "/v2/auth/enable")))
        {
            yield return Request(method, path, login: "", body: null);
        }

        // etcd's statistics count its lookup of a user named after the CA.
        foreach (var path in PermissionMatrix.ForAll.Where(path => name != Stranger || path != "/v2/stats/store"))
        {
            yield return Request("GET", path, login: "", body: null);
        }
    }

    private static IEnumerable<CorpusStep> StepsWithPassword(string login) =>
    [
        .. PermissionMatrix.Requests.SelectMany(request => FewKeys.SelectMany(key => StepsFor(request, key, login, mayRead: false))),
        .. PermissionMatrix.ForRoot.Select(request => Request(request.Method, request.Path, login, body: null)),
    ];

    private static IEnumerable<CorpusStep> CreateExistingKeys() => PermissionMatrix.ExistingKeys
        .Select(key => Request("PUT", $"/v2/keys{key}", login: "", "value=1"));

    /// <summary>An allowed watch may never get an event, so only its response headers are compared.</summary>
    private static IEnumerable<CorpusStep> StepsFor(MatrixRequest request, string key, string login, bool mayRead) =>
        request.IsWatch && mayRead
            ? [new CorpusStep.Watch("watch", request.Target(key)) { Location = "set up" },
                new CorpusStep.Drop("watch") { Location = "set up" }]
            : [Request(request.Method, request.Target(key), login, request.Form.Length > 0 ? request.Form : null)];

    private static CorpusStep.Certificate Certificate(string name) => new(name) { Location = "set up" };

    private static CorpusStep.Exchange Request(string method, string target, string login, string? body)
    {
        var request = BasicAuth.Request(method, target, login, body);
        return new CorpusStep.Exchange(_ => request, string.Join(' ', method, target, login, body), Times: 1) { Location = "set up" };
    }
}
