using System.Globalization;
using System.Text;
using Netcd.Raft;
using Netcd.Wire;

namespace Netcd.Disk.Repair;

/// <summary>What an unfinished repair has to do next.</summary>
public enum RepairStage
{
    /// <summary>The log is intact. <c>db</c> and the snapshots are to be replaced.</summary>
    FetchState = 1,

    /// <summary>The log is damaged. All files are to be set aside.</summary>
    DropLog = 2,

    /// <summary>The log is a new one. The member abstains until it has caught up.</summary>
    FetchLog = 3,
}

/// <summary>The file <c>member/repair</c>, by which a repair survives a crash.</summary>
/// <param name="Stage">What is to be done.</param>
/// <param name="Identity">The member and its cluster. Null if the note is damaged.</param>
/// <param name="PeerUrls">Where the other members were last seen.</param>
public sealed record RepairNote(RepairStage Stage, WalMetadata? Identity, IReadOnlyList<string> PeerUrls)
{
    private const int ChecksumChars = 8;

    /// <summary>One line: a checksum, and then the fields, with spaces between.</summary>
    internal byte[] Encode()
    {
        var fields = $" {Stage} {Identity?.Member.Value:x} {Identity?.Cluster.Value:x} {string.Join(' ', PeerUrls)}\n";
        return Encoding.UTF8.GetBytes(ChecksumOf(fields) + fields);
    }

    /// <summary>Returns null if the bytes are damaged.</summary>
    internal static RepairNote? Decode(ReadOnlySpan<byte> bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        return text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries) is [var checksum, var stage, var id, var cluster, .. var urls]
            && checksum.Length == ChecksumChars && checksum == ChecksumOf(text[ChecksumChars..])
            && Enum.TryParse<RepairStage>(stage, out var known)
            ? new RepairNote(known, new WalMetadata(new MemberId(Parse(id)), new ClusterId(Parse(cluster))), urls)
            : null;

        static ulong Parse(string digits) => ulong.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }

    private static string ChecksumOf(string fields) => $"{Crc32C.Update(0, Encoding.UTF8.GetBytes(fields)):x8}";
}
