using System.Collections.Immutable;
using Netcd.Api.V3;
using Netcd.Flags;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>The settings of the APIs and ports that members compare: a client that fails over expects the same rules.</summary>
internal static class ComparedSettings
{
    /// <param name="settings">The settings.</param>
    /// <param name="v3">The options of the v3 API, with their key; null if it is off.</param>
    public static ImmutableDictionary<string, string> Of(NetcdSettings settings, V3Options? v3)
    {
        var values = new Dictionary<Flag, string>
        {
            [EtcdFlags.EnableV2] = SharedSettings.Format(settings.ServesV2),
            [EtcdFlags.AuditLog] = SharedSettings.FormatPresence(settings.AuditLog),
            [EtcdFlags.ClientLimitsFile] = SharedSettings.FormatPresence(settings.ClientLimitsFile),
        };
        foreach (var tls in (TlsSettings[])[settings.ClientTls, settings.PeerTls])
        {
            values[tls.Flags.ClientCertAuth] = SharedSettings.Format(tls.IsForPeers ? tls.RequiresClientCertificate : tls.ClientCertAuth);
            values[tls.Flags.CrlFile] = SharedSettings.FormatPresence(tls.CrlFile);
            values[tls.Flags.AllowedCommonName] = SharedSettings.FormatPresence(tls.AllowedCommonName);
            values[tls.Flags.AllowedHostname] = SharedSettings.FormatPresence(tls.AllowedHostname);
        }

        if (v3 is not null)
        {
            values[V3Flags.TxnOpsMax] = $"{v3.TxnOpsMax}";
            values[V3Flags.RequestBytesMax] = $"{v3.RequestBytesMax}";
            values[V3Flags.BcryptCost] = $"{v3.BcryptCost}";
            values[V3Flags.OpenCalls] = v3.OpenCalls.IsEmpty ? "none" : string.Join(',', v3.OpenCalls.Order(StringComparer.Ordinal));
            values[V3Flags.TokenTtl] = SharedSettings.Format(v3.TokenTtl);
            values[V3Flags.Token] = v3.JwtKey is { } key
                ? $"jwt,{key.Algorithm},ttl={SharedSettings.Format(v3.JwtTtl)}{(key.Fingerprint is { } id ? $",key {id}" : "")}"
                : "simple";
        }

        return values.ToImmutableDictionary(static value => value.Key.Name, static value => value.Value);
    }
}
