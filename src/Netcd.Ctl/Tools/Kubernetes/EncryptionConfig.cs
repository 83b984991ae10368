using Netcd.Ctl.Output;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Reads the file of an API server's <c>--encryption-provider-config</c>, in YAML or JSON. No error quotes it.</summary>
internal static class EncryptionConfig
{
    private const int CharsMax = 1024 * 1024;

    /// <summary>Returns the keys of all resources, since a value names its key, and the file may have been different then.</summary>
    /// <exception cref="CommandException">The file is unreadable or invalid.</exception>
    public static List<ProviderKey> Read(string path)
    {
        var root = Load(path);
        return TextOf(root, "kind") is not ("EncryptionConfiguration" or "EncryptionConfig")
            ? throw Invalid(path, "its kind is not EncryptionConfiguration. Give the file of the API server's flag of that name")
            :
            [
                .. from resource in ItemsOf(root, "resources")
                   from providers in ItemsOf(resource, "providers")
                   from provider in (string[])[ProviderKey.Cbc, ProviderKey.Gcm, ProviderKey.Secretbox]
                   from key in ItemsOf(Find(providers, provider), "keys")
                   select KeyOf(path, provider, key),
            ];
    }

    private static YamlMappingNode? Load(string path)
    {
        try
        {
            using var file = new StreamReader(path);
            var (text, yaml) = (new char[CharsMax], new YamlStream());
            var length = file.ReadBlock(text);
            yaml.Load(new StringReader(length < CharsMax ? new string(text, 0, length) : throw Invalid(path, "it is too large")));
            return yaml.Documents.Select(static document => document.RootNode).OfType<YamlMappingNode>().FirstOrDefault();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Invalid(path, problem.Message.TrimEnd('.'));
        }
        catch (Exception problem) when (problem is YamlException or ArgumentException or InvalidOperationException)
        {
            throw Invalid(path, $"it is neither YAML nor JSON{(problem is YamlException at ? $" in line {at.Start.Line}" : "")}");
        }
    }

    private static ProviderKey KeyOf(string path, string provider, YamlNode key)
    {
        var (name, text) = (TextOf(key, "name"), TextOf(key, "secret"));
        var secret = new byte[text.Length];
        return Convert.TryFromBase64String(text, secret, out var length)
            && (length == 32 || (length is 16 or 24 && provider != ProviderKey.Secretbox))
            ? new(provider, name, secret[..length])
            : throw Invalid(path, $"the secret of the {provider} key in line {key.Start.Line} is no Base64 of a key of a valid length");
    }

    private static YamlNode? Find(YamlNode? node, string field) =>
        node is YamlMappingNode map && map.Children.TryGetValue(field, out var value) ? value : null;

    private static string TextOf(YamlNode? node, string field) => (Find(node, field) as YamlScalarNode)?.Value ?? "";

    private static IList<YamlNode> ItemsOf(YamlNode? node, string field) => (Find(node, field) as YamlSequenceNode)?.Children ?? [];

    private static CommandException Invalid(string path, string reason) =>
        CommandException.Usage(SingleLine.Escape($"--encryption-provider-config {path} cannot be used: {reason}"));
}
