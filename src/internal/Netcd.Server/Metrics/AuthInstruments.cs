using System.Diagnostics.Metrics;
using Netcd.Server.Admission;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for users and logins. No label has a user's name, which a client can choose.</summary>
internal static class AuthInstruments
{
    private static readonly (LoginStatus Status, string Label)[] Results =
        [(LoginStatus.Verified, "verified"), (LoginStatus.Refused, "refused"), (LoginStatus.TooMany, "too_many")];

    public static void Add(Meter meter, Member member)
    {
        meter.CreateObservableCounter(
            "netcd_auth_logins_total", () => LoginsOf("v2", member.Passwords).Concat(LoginsOf("v3", member.V3.Passwords)),
            unit: null, "Total number of passwords checked by this member, by the API of the user and the result.");
        if (!member.V3.IsServed)
        {
            return;
        }

        var store = member.V3.Store;
        AddGauge("etcd_debugging_auth_revision", () => (long)store.Auth.Revision, "The current revision of auth store.");
        AddGauge("netcd_auth_v3_enabled", () => store.Auth.IsEnabled ? 1 : 0, "Whether v3 authentication is on. 1 is on, 0 is off.");
        AddGauge("netcd_auth_v3_users", () => store.Auth.Users.Count, "The number of v3 users.");
        AddGauge("netcd_auth_v3_roles", () => store.Auth.Roles.Count, "The number of v3 roles.");
        AddGauge("netcd_auth_v3_tokens", () => store.Tokens.Count, "The number of simple tokens. A login drops the expired ones.");

        void AddGauge(string name, Func<long> read, string help) => meter.CreateObservableGauge(name, read, unit: null, help);
    }

    private static IEnumerable<Measurement<long>> LoginsOf(string api, PasswordAuthenticator passwords) =>
        Results.Select(result => new Measurement<long>(passwords.CountOf(result.Status), new("api", api), new("result", result.Label)));
}
