using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime.Internal.Util;

namespace Netcd.S3;

/// <summary>The settings of the AWS CLI that the SDK ignores. A variable beats the profile.</summary>
internal sealed class AwsSettings(Func<string, string> readVariable)
{
    /// <summary>Null leaves it to the SDK, which asks the profile and the instance.</summary>
    public string? Region => Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");

    public string? Variable(string name) => readVariable(name).Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Returns <c>path</c>, <c>virtual</c>, <c>auto</c> or null.</summary>
    public string? ReadAddressingStyle() => Variable("AWS_S3_ADDRESSING_STYLE") ?? ReadProfile("addressing_style", section: "s3");

    /// <summary>Returns the CAs that replace the system's; null if none are named.</summary>
    /// <exception cref="IOException">The file has none, or cannot be read.</exception>
    public X509Certificate2Collection? ReadAuthorities()
    {
        var (setting, file) = Variable("AWS_CA_BUNDLE") is { } named
            ? ("AWS_CA_BUNDLE", named)
            : ("ca_bundle of the AWS profile", ReadProfile("ca_bundle"));
        if (file is null)
        {
            return null;
        }

        try
        {
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPemFile(file);
            return authorities.Count > 0 ? authorities : throw new CryptographicException("It has no certificate.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new IOException($"{setting} names {file}: {failure.Message} Give a file with the store's CA in PEM form.", failure);
        }
    }

    private string? ReadProfile(string name, string? section = null)
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        try
        {
            var file = new ProfileIniFile(Variable("AWS_CONFIG_FILE") ?? Path.Combine(home, ".aws", "config"), profileMarkerRequired: true);
            var profile = Variable("AWS_PROFILE") ?? "default";
            return file.TryGetSection(profile, isSsoSession: false, isServicesSection: false, out var own, out var sections)
                && (section is null ? own : sections?.GetValueOrDefault(section))?.GetValueOrDefault(name) is { Length: > 0 } value
                ? value
                : null;
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null; // The SDK reports the file if it needs it.
        }
    }
}
