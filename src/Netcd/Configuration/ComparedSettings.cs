using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Netcd.Api.V3;
using Netcd.Server.Admission;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>The settings of the APIs and ports that members compare: a client that fails over expects the same rules.</summary>
internal static class ComparedSettings
{
    /// <param name="settings">The settings.</param>
    /// <param name="v3">The options of the v3 API, with their key; null if it is off.</param>
    /// <param name="limits">The content of the limits file; null without one.</param>
    public static ImmutableDictionary<string, string> Of(NetcdSettings settings, V3Options? v3, LimitsFile? limits)
    {
        var values = new Dictionary<string, string>
        {
            [EtcdFlags.EnableV2.Name] = SharedSettings.Format(settings.ServesV2),
            [EtcdFlags.AuditLog.Name] = SharedSettings.FormatPresence(settings.AuditLog),
            [SharedSettings.LimitsFile] = Format(limits),
            [EtcdFlags.ListenPeerUrls.Name] = settings.ListenPeerUrls.All(static url => url.IsSecure) ? "TLS" : "plain",
            [settings.PeerTls.Flags.TrustedCaFile.Name] = SharedSettings.FormatPresence(settings.PeerTls.CaFiles.FirstOrDefault()),
        };
        foreach (var tls in (TlsSettings[])[settings.ClientTls, settings.PeerTls])
        {
            values[tls.Flags.ClientCertAuth.Name] =
                SharedSettings.Format(tls.IsForPeers ? tls.RequiresClientCertificate : tls.ClientCertAuth);
            values[tls.Flags.CrlFile.Name] = SharedSettings.FormatPresence(tls.CrlFile);
            values[tls.Flags.AllowedCommonName.Name] = SharedSettings.FormatPresence(tls.AllowedCommonName);
            values[tls.Flags.AllowedHostname.Name] = SharedSettings.FormatPresence(tls.AllowedHostname);
        }

        if (v3 is not null)
        {
            values[V3Flags.TxnOpsMax.Name] = $"{v3.TxnOpsMax}";
            values[V3Flags.RequestBytesMax.Name] = $"{v3.RequestBytesMax}";
            values[SharedSettings.BcryptCost] = $"{v3.BcryptCost}";
            values[V3Flags.OpenCalls.Name] = v3.OpenCalls.IsEmpty ? "none" : string.Join(',', v3.OpenCalls.Order(StringComparer.Ordinal));
            values[V3Flags.CallRoles.Name] = v3.CallRoles.IsEmpty ? "none" : $"roles {ComputeFingerprint(v3.CallRoles)}";
            values[SharedSettings.TokenTtl] = SharedSettings.Format(v3.TokenTtl);
            values[V3Flags.Token.Name] = v3.JwtKey is { } key
                ? $"jwt,{key.Algorithm},{(key.ComputeFingerprint() is { } id ? $"key {id}" : "a short secret")}"
                : "simple";
            if (v3.JwtKey is { CanSign: true })
            {
                values[SharedSettings.JwtTtl] = SharedSettings.Format(v3.JwtTtl);
            }
        }

        return values.ToImmutableDictionary();
    }

    public static string Format(LimitsFile? limits) => limits is null ? "none" : $"rules {limits.ComputeFingerprint()}";

    /// <summary>Anybody can read the settings, but only root may list roles.</summary>
    private static string ComputeFingerprint(ImmutableArray<(string Call, string Role)> grants)
    {
        var text = string.Join(',', grants.Distinct().Select(static grant => $"{grant.Call}={grant.Role}").Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, sizeof(ushort));
    }
}
