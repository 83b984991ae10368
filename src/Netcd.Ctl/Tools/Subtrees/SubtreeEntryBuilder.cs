using System.Buffers.Text;
using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>Collects the fields of one key in a file: <c>value</c>, <c>ttl</c> and <c>dir</c>.</summary>
/// <param name="path">The key, as written in the file.</param>
/// <param name="isV3">Whether any bytes are allowed, in the key and in the value.</param>
internal sealed class SubtreeEntryBuilder(string path, bool isV3)
{
    private string? _binaryPath;
    private string? _value;
    private long? _timeToLive;
    private bool _isDirectory;
    private bool _namesFolder;
    private EtcdApi? _api;

    /// <exception cref="FormatException">The field is unknown, or its value is invalid.</exception>
    public void SetField(string field, string text)
    {
        switch (field)
        {
            case "value":
                _value = text;
                break;
            case "base64" or "keyBase64" when !isV3:
                throw new FormatException($"key {path}: {field} is for v3 keys; add --api 3");
            case "base64":
                _value = Decode(field, text);
                break;
            case "keyBase64":
                _binaryPath = Decode(field, text);
                break;
            case "ttl" when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds > 0:
                _timeToLive = !isV3 || seconds <= V3Subtree.TtlSecondsMax
                    ? seconds
                    : throw new FormatException($"key {path}: a v3 ttl is at most {V3Subtree.TtlSecondsMax} seconds, not {text}");
                break;
            case "dir" when bool.TryParse(text, out var isDirectory):
                _isDirectory = isDirectory;
                break;
            case "folder" when path is "": // The console notes where its export is from, and which keys share a lease.
                _namesFolder = true;
                break;
            case "api" when path is "":
                _api = text is "v2" ? EtcdApi.V2 : text is "v3" ? EtcdApi.V3 : throw new FormatException($"api is v2 or v3, not {text}");
                break;
            case "leaseName":
                break;
            case "ttl" or "dir":
                throw new FormatException(
                    $"key {path}: {field} is not \"{text}\" but {(field == "ttl" ? "a number of seconds, at least 1" : "true or false")}");
            default:
                throw new FormatException(
                    $"key {path}: {field} is not understood (a key has value, ttl and dir; one in a directory is written "
                        + $"as {path}/{field})");
        }
    }

    /// <exception cref="FormatException">It is a directory with a value, it is ambiguous, or no key has this name.</exception>
    public SubtreeEntry ToEntry()
    {
        var name = isV3 ? _binaryPath ?? path : path.Trim('/');
        if (!isV3 && name.Length > 0 && name.Split('/').Any(part => part is "" or "." or ".."))
        {
            throw new FormatException($"key {path}: no part of a key is empty, . or ..");
        }

        if (!_isDirectory && _value is null)
        {
            throw new FormatException(_timeToLive is { } ttl
                ? $"key {path} is ambiguous: it has a ttl and no value. Write \"{path}/ttl\": {ttl} for a setting named ttl, "
                    + "or add \"value\" or \"dir\": true for a key or directory that expires"
                : $"key {path} is ambiguous: it has no value. Write \"\" for an empty key, or {{\"dir\": true}} for a directory");
        }

        return _isDirectory && _value is not null
            ? throw new FormatException($"key {path}: a directory has no value")
            : new SubtreeEntry(name, _value, _timeToLive)
            {
                Api = _api,
                IsOnlyNote = _isDirectory && (isV3 ? _namesFolder || _api is not null : _api is not null && _timeToLive is null),
            };
    }

    private string Decode(string field, string text) => Base64.IsValid(text)
        ? ArgumentBytes.Decode(Convert.FromBase64String(text))
        : throw new FormatException($"key {path}: {field} is not base64");
}
