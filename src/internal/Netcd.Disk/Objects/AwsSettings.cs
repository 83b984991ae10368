namespace Netcd.Disk.Objects;

/// <summary>The variables and files that all AWS tools read.</summary>
/// <param name="readVariable">Returns an environment variable; empty if it is not set.</param>
internal sealed class AwsSettings(Func<string, string> readVariable)
{
    public string Region => Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION") ?? ReadProfile("region") ?? "us-east-1";

    public string? Variable(string name) => readVariable(name).Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Returns the endpoint that replaces Amazon's for a service, or null.</summary>
    /// <exception cref="IOException">It is no URL.</exception>
    public Uri? EndpointOf(string service) =>
        (Variable($"AWS_ENDPOINT_URL_{service}") ?? Variable("AWS_ENDPOINT_URL") ?? ReadProfile("endpoint_url")) is { } text
            ? ParseUrl(text, "AWS_ENDPOINT_URL")
            : null;

    public static Uri ParseUrl(string text, string variable) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" }
            ? url
            : throw new IOException($"{variable} must be a URL such as https://host:9000, without a user.");

    /// <summary>Reads a setting of the profile from the credentials file, or else from the configuration file.</summary>
    public string? ReadProfile(string key)
    {
        var profile = Variable("AWS_PROFILE") ?? "default";
        return ReadSetting(Variable("AWS_SHARED_CREDENTIALS_FILE") ?? InHome("credentials"), profile, key)
            ?? ReadSetting(Variable("AWS_CONFIG_FILE") ?? InHome("config"), profile == "default" ? profile : $"profile {profile}", key);
    }

    public static string ReadText(string path)
    {
        try
        {
            return File.ReadAllText(path).Trim();
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }

    private string? InHome(string name) =>
        (Variable("HOME") ?? Variable("USERPROFILE")) is { } home ? Path.Combine(home, ".aws", name) : null;

    private static string? ReadSetting(string? path, string section, string key)
    {
        var isInSection = false;
        foreach (var line in File.Exists(path) ? ReadText(path).Split('\n', StringSplitOptions.TrimEntries) : [])
        {
            if (line is ['[', .. var name, ']'])
            {
                isInSection = name.Trim() == section;
            }
            else if (isInSection && line.Split('=', count: 2, StringSplitOptions.TrimEntries) is [var found, { Length: > 0 } value]
                && found.Equals(key, StringComparison.OrdinalIgnoreCase))
            {
                return value;
            }
        }

        return null;
    }
}
