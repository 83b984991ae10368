using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Backup;

namespace Netcd.Ctl.V3.Offline;

/// <summary>etcdutl's <c>hashkv</c>, which hashes the key history in a file as <c>endpoint hashkv</c> does at a member.</summary>
internal static class OfflineHashCommand
{
    public static Command Command { get; } = new("hashkv", "Prints the KV history hash of a given file")
    {
        Arguments = "<filename>",
        IsOfEtcd36 = true,
        Flags = [new(FlagKind.Number, "rev", "maximum revision to hash (default: latest revision)")],
        Activity = "hashing",
        Run = Run,
    };

    private static Task<int> Run(Invocation call)
    {
        if (call.Arguments is not [var path])
        {
            throw V3Exit.Fail($"accepts 1 arg(s), received {call.Arguments.Count}");
        }

        var (printer, asked) = (new V3Output(call), call.Flags.Number("rev"));
        var hash = DatabaseFile.Read(path, SourceDirectory.FilesFor(call.Console), database =>
            StoredBuckets.Load(database.Buckets, MvccLoader.Buckets).Hash(asked, out var error) ?? throw V3Exit.Fail(
                $"mvcc: required revision {(error == V3Error.Compacted ? "has been compacted" : "is a future revision")}"));
        var revision = asked == 0 ? hash.Revision : asked;
        var table = new TextTable(["hash", "hash revision", "compact revision"], [[$"{hash.Hash}", $"{revision}", $"{hash.Compacted}"]]);
        printer.Print(V3Report.OfTable(table) with
        {
            Fields = output =>
            {
                output.Field("Hash", hash.Hash);
                output.Field("Hash revision", revision);
                output.Field("Compact revision", hash.Compacted);
            },
            Json = () => new GoJsonObject().Always("hash", hash.Hash).Always("hashRevision", revision)
                .Always("compactRevision", hash.Compacted),
        });
        return Task.FromResult(ExitCode.Success);
    }
}
