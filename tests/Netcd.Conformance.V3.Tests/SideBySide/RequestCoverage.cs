using System.Collections;
using System.Globalization;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Tracks which methods were called and which request fields had non-default values.</summary>
internal sealed class RequestCoverage
{
    private readonly HashSet<string> _seen = [];

    public void Record(IMessage message)
    {
        _seen.Add(message.Descriptor.FullName);
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (IsSet(value))
            {
                _seen.Add(field.FullName);
            }

            foreach (var inner in (value as IEnumerable ?? new[] { value }).OfType<IMessage>())
            {
                Record(inner);
            }
        }
    }

    /// <summary>Returns the message types and fields reachable from these types that no request has used.</summary>
    public IEnumerable<string> Missing(IEnumerable<MessageDescriptor> types)
    {
        var all = new HashSet<string>();
        foreach (var type in types)
        {
            Add(type, all);
        }

        return all.Except(_seen);
    }

    private static void Add(MessageDescriptor type, HashSet<string> all)
    {
        if (!all.Add(type.FullName))
        {
            return;
        }

        foreach (var field in type.Fields.InDeclarationOrder())
        {
            all.Add(field.FullName);
            if (field.FieldType == FieldType.Message)
            {
                Add(field.MessageType, all);
            }
        }
    }

    private static bool IsSet(object? value) => value switch
    {
        null => false,
        IMessage => true,
        ByteString bytes => !bytes.IsEmpty,
        string text => text.Length > 0,
        ICollection list => list.Count > 0,
        _ => Convert.ToDecimal(value, CultureInfo.InvariantCulture) != 0,
    };
}
