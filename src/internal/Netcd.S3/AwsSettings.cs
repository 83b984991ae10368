using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.S3;

/// <summary>The settings of the AWS CLI that the SDK ignores. A variable beats the profile.</summary>
internal sealed class AwsSettings(Func<string, string> readVariable)
{
    /// <summary>Null leaves it to the SDK, which asks the profile and the instance.</summary>
    public string? Region => Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION");

    public string? Variable(string name) => readVariable(name).Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Returns <c>path</c>, <c>virtual</c>, <c>auto</c> or null.</summary>
    public string? ReadAddressingStyle() => Variable("AWS_S3_ADDRESSING_STYLE") ?? ReadProfile("s3.addressing_style");

    /// <summary>Returns the profile's endpoint, which the SDK overlooks if the profile has a block <c>s3</c>.</summary>
    public string? ReadEndpoint() =>
        bool.TryParse(Variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") ?? ReadProfile("ignore_configured_endpoint_urls"), out var ignores)
        && ignores ? null : ReadProfile("endpoint_url");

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

    /// <summary>Returns a setting of the profile in use. One that is indented below <c>s3 =</c> has a name such as <c>s3.x</c>.</summary>
    /// <remarks>The SDK's parser is internal, and does not find <c>[default]</c> beside <c>[profile NAME]</c>.</remarks>
    private string? ReadProfile(string name)
    {
        var profile = Variable("AWS_PROFILE") ?? "default";
        var (isOwn, block, blockIndent, found) = (false, "", 0, "");
        foreach (var line in ReadConfigLines().Where(static line => line.TrimStart() is [not ('#' or ';'), ..]))
        {
            var indent = line.Length - line.TrimStart().Length;
            if (line.TrimStart() is ['[', .. var rest])
            {
                var words = rest.Split(']')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
                (isOwn, block) = (words is ["profile", _] or ["default"] && words[^1] == profile, "");
            }
            else if (isOwn && line.Split('=', count: 2, StringSplitOptions.TrimEntries) is [var key, var value])
            {
                var isNested = block is not "" && indent > blockIndent;
                found = (isNested ? $"{block}.{key}" : key) == name ? value : found;
                (block, blockIndent) = isNested ? (block, blockIndent) : (value is "" ? key : "", indent);
            }
        }

        return found is "" ? null : found;
    }

    private string[] ReadConfigLines()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        try
        {
            return File.ReadAllLines(Variable("AWS_CONFIG_FILE") ?? Path.Combine(home, ".aws", "config"));
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException)
        {
            return []; // The SDK reports the file if it needs it.
        }
    }
}
