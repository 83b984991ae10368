using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Backup;
using Netcd.Store.V2;

namespace Netcd.Ctl.V3.Offline;

/// <summary>etcdutl's <c>check v2store</c>, which finds v2 data before an upgrade to a version without the v2 API.</summary>
/// <remarks>etcdutl reads only the last snapshot, and so misses newer keys. This also applies the log.</remarks>
internal static class V2StoreCheck
{
    /// <summary>The directories of v2 keys, users and roles.</summary>
    private static readonly string[] ContentPaths = ["/1", "/2/users", "/2/roles"];

    public static Command Group { get; } = new("check", "commands for checking properties")
    {
        Subcommands =
        [
            new("v2store", "Check custom content in v2store")
            {
                Flags =
                [
                    new(FlagKind.Text, "data-dir", "Required. A data directory not in use by etcd.") { IsRequired = true },
                    new(FlagKind.Text, "wal-dir", "Optional. A dedicated WAL directory."),
                ],
                Activity = "checking",
                Run = Run,
            },
        ],
    };

    private static Task<int> Run(Invocation call)
    {
        try
        {
            var content = SourceDirectory.ReaderOf(call.Console, SourceDirectory.Of(call)).Read().Content;
            var store = LogReplay.RunV2(content, (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
            if (ContentPaths.Any(path => store.Peek(KeyPath.Parse(path))?.Children.Any() == true))
            {
                throw V3Exit.Error(V3Exit.Failure, "detected custom content in v2store");
            }
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw V3Exit.Error(V3Exit.Failure, problem.Message);
        }

        call.Console.Output.WriteLine("No custom content found in v2store.");
        return Task.FromResult(ExitCode.Success);
    }
}
