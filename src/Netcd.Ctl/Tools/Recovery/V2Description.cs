using Netcd.GoText;
using Netcd.Server.Entries;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Describes a v2 request from the log in one line.</summary>
internal static class V2Description
{
    public static string Of(V2Command command)
    {
        string?[] details =
        [
            command.Value.Length > 0 ? $"= {V2ValueFormatter.Format(command.Path.Span, command.Value)}" : null,
            command.Directory ? "dir=true" : null,
            command.PrevValue.Length > 0 ? $"prevValue={V2ValueFormatter.Format(command.Path.Span, command.PrevValue)}" : null,
            command.PrevIndex != 0 ? $"prevIndex={command.PrevIndex}" : null,
            command.PrevExist is { } exists ? (exists ? "prevExist=true" : "prevExist=false") : null,
            command.ExpirationNs != 0 ? $"expires={StoredTime.Format(command.ExpirationNs)}" : null,
            command.Recursive ? "recursive=true" : null,
            command.TimeNs != 0 ? $"time={StoredTime.Format(command.TimeNs)}" : null,
            command.Refresh == true ? "refresh=true" : null,
        ];
        var path = command.Path.IsRoot ? "" : GoQuote.Quote(command.Path.Span);
        return string.Join(' ', [NameOf(command.Method), path, .. details.OfType<string>()]);
    }

    private static string NameOf(V2Method method) => method == V2Method.QuorumGet ? "QGET" : method.ToString().ToUpperInvariant();
}
