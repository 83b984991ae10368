using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Decrypts the objects that one command shows or examines. The result is written to neither etcd nor a scratch file.</summary>
internal sealed class Decryptor
{
    private const string Variable = "NETCDCTL_ENCRYPTION_PROVIDER_CONFIG";

    private readonly Terminal _console;
    private readonly List<ProviderKey>? _keys;
    private readonly HashSet<string> _notes = [];

    /// <exception cref="CommandException">The configuration is unreadable or invalid.</exception>
    public Decryptor(Invocation call)
    {
        var flag = PastFlags.EncryptionConfig.Name;
        var path = call.Flags.Has(flag) ? call.Flags.Text(flag) : call.Variable(Variable);
        _console = call.Console;
        _keys = path == "" ? null : EncryptionConfig.Read(path);
    }

    /// <summary>Returns a pair with its value in clear text. If that fails, it says why, once for each key, and returns the pair.</summary>
    [return: NotNullIfNotNull(nameof(pair))]
    public KeyValue? Open(KeyValue? pair)
    {
        var opened = pair is null ? null : TryOpen(pair);
        if (opened is not null && EncodedValue.EncryptionKeyOf(opened.Value.Span) is { } key && Explain(key, opened) is var note
            && _notes.Add(note))
        {
            _console.Note(SingleLine.Escape(note));
        }

        return opened;
    }

    /// <summary>The same without a note, for a check that can do without the object's fields.</summary>
    public StoredObject TryOpen(StoredObject stored) => stored.EncryptionKey is null ? stored : new(stored.Key, TryOpen(stored.Pair));

    /// <summary>Whether two values are equal, or differ only in their encryption or compression.</summary>
    public bool ReadAlike(KeyValue one, KeyValue other) => one.Value == other.Value || ContentOf(one).SequenceEqual(ContentOf(other));

    private ReadOnlySpan<byte> ContentOf(KeyValue pair) => new EncodedValue(TryOpen(pair).Value.Memory).Content.Span;

    private KeyValue TryOpen(KeyValue pair)
    {
        foreach (var key in _keys?.Where(key => key.IsNamedBy(pair.Value.Span)) ?? [])
        {
            // AES-CBC has no tag, so only the result tells a wrong key.
            if (key.Decrypt(pair.Key.Span, pair.Value.Span) is { } plain && new EncodedValue(plain) is { EncryptionKey: null } value
                && (value.HasMark || value.ApiVersion != ""))
            {
                return new(pair) { Value = UnsafeByteOperations.UnsafeWrap(plain) };
            }
        }

        return pair;
    }

    private string Explain(string key, KeyValue pair) =>
        key.StartsWith("kms:", StringComparison.Ordinal) ? $"Note: some objects are encrypted by {key}. netcdctl does not support KMS."
        : _keys is null
            ? "Note: some objects are encrypted at rest. To read them, give the API server's file as --encryption-provider-config."
        : _keys.Exists(one => one.IsNamedBy(pair.Value.Span))
            ? $"Warning: the key {key} does not decrypt some objects that name it. They are damaged, or another key had that name."
        : $"Warning: --encryption-provider-config lacks the key {key}. To read its objects, add it to a copy of that file.";
}
