using System.Text;
using Netcd.Http.Forms;

namespace Netcd.Api.Health;

/// <summary>The query of <c>/health</c>, <c>/livez</c> or <c>/readyz</c>.</summary>
/// <param name="IsVerbose">Whether checks that pass are listed, too.</param>
/// <param name="IsSerializable">Whether only this member is checked, without a quorum.</param>
/// <param name="Excluded">The checks or alarms to skip.</param>
internal sealed record ProbeQuery(bool IsVerbose, bool IsSerializable, HashSet<string> Excluded)
{
    public static ProbeQuery Parse(ReadOnlySpan<byte> query)
    {
        var (isVerbose, excluded) = (false, new HashSet<string>(StringComparer.Ordinal));
        bool? isSerializable = null;
        var reader = new FormReader(query);
        while (reader.Read())
        {
            isVerbose |= reader.Name.SequenceEqual("verbose"u8);
            if (reader.Name.SequenceEqual("serializable"u8))
            {
                // As in etcd: only the first value counts, and it must match exactly.
                isSerializable ??= reader.Value.SequenceEqual("true"u8);
            }
            else if (reader.Name.SequenceEqual("exclude"u8))
            {
                excluded.Add(Encoding.UTF8.GetString(reader.Value));
            }
        }

        return new ProbeQuery(isVerbose, isSerializable ?? false, excluded);
    }
}
