using System.Globalization;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Usage;

/// <summary>The <c>du</c> command, which shows what fills the v2 and v3 stores, by prefix.</summary>
internal sealed class DiskUsageCommand(Invocation call, string prefix)
{
    private readonly byte[] _prefix = ArgumentBytes.Encode(prefix);
    private readonly int _depth = NumberOf(call, "depth");
    private readonly int _limit = NumberOf(call, "limit");
    private bool _hasHeading;

    public static Command Command { get; } = new("du", "show what fills the store: keys, bytes and old revisions by prefix")
    {
        Arguments = "[prefix]",
        Description = "It reads all values and their old revisions from the cluster. A snapshot file spares the cluster that load.",
        IsEtcdctlCommand = false,
        Flags =
        [
            new(FlagKind.Number, "depth", "group the keys by this many levels below the prefix", "1"),
            new(FlagKind.Number, "limit", "how many of the largest prefixes to show; 0 for all", "20"),
            new(FlagKind.Text, "snapshot", "read this `file` of \"snapshot save\", or the db of a stopped member, and no cluster"),
        ],
        Activity = "counting",
        Run = call => new DiskUsageCommand(call, call.Arguments.Count > 0 ? call.Arguments[0] : "").RunAsync(),
    };

    private static int NumberOf(Invocation call, string flag) => call.Flags.Number(flag) is >= 0 and <= int.MaxValue and var number
        ? (int)number
        : throw CommandException.Error(ExitCode.BadArguments, $"--{flag} {call.Flags.Text(flag)} is out of range; give 0 or more");

    private async Task<int> RunAsync()
    {
        if (call.Flags.IsGiven("snapshot"))
        {
            ReadSnapshot(call.Flags.Text("snapshot"));
            return ExitCode.Success;
        }

        var options = V2Session.OptionsOf(call);
        var v2Failure = await ReadV2Async(options);
        var hasV3 = await ReadV3Async(options, v2Failure);
        if (v2Failure is not null)
        {
            call.Console.Errors.WriteLine($"The v2 keys are not counted: {FailureMessages.Format(call, v2Failure)}");
        }

        return hasV3 && v2Failure is null ? ExitCode.Success : ExitCode.ServerError;
    }

    private void ReadSnapshot(string path)
    {
        var counter = new UsageCounter(_prefix, _depth);
        try
        {
            using var snapshot = SavedSnapshot.Open(path, SourceDirectory.FilesFor(call.Console));
            if (snapshot.HasHash)
            {
                snapshot.RequireValidHash();
            }

            StoredChange.ReadAll(snapshot.Database.Buckets, change => counter.Add(change.Key, change.ValueBytes, change.IsTombstone));
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw CommandException.Error(ExitCode.BadArguments, problem.Message);
        }

        Print("v3", counter);
        call.Console.Errors.WriteLine("Note: This file has no v2 keys.");
    }

    private async Task<NetcdException?> ReadV2Async(NetcdClientOptions options)
    {
        var counter = new UsageCounter(_prefix, _depth);
        try
        {
            using var client = new NetcdClient(options with { RequestTimeout = V3Clients.OptionsOf(options).RequestTimeout });
            if (await LiveUsage.ReadV2Async(client, prefix, counter))
            {
                Print("v2", counter);
            }

            return null;
        }
        catch (NetcdException problem)
        {
            return FailureMessages.IsFinal(problem) ? throw FailureMessages.ErrorOf(call, problem) : problem;
        }
    }

    private async Task<bool> ReadV3Async(NetcdClientOptions options, NetcdException? v2Failure)
    {
        var (counter, range) = (new UsageCounter(_prefix, _depth), V3KeyRange.Prefix(ByteString.CopyFrom(_prefix)));
        try
        {
            var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, CountOnly = true, Serializable = true };
            var now = await V3Probe.SendAsync(options, (client, stop) => client.Keys.RangeAsync(request, stop));
            if (now is null && v2Failure is ClusterUnavailableException)
            {
                throw FailureMessages.ErrorOf(call, v2Failure);
            }

            if (now is null)
            {
                call.Console.Errors.WriteLine("Note: No endpoint serves v3.");
                return true;
            }

            using var client = V3Clients.Open(options);
            if (!await LiveUsage.ReadV3Async(client, _prefix, now.Header.Revision, counter, call.Console.Progress))
            {
                call.Console.Errors.WriteLine("Note: Old v3 revisions are not counted, because this user may not read all keys.");
            }

            Print("v3", counter);
            return true;
        }
        catch (NetcdV3Exception problem) when (!V3Probe.IsWrongPassword(problem))
        {
            call.Console.Errors.WriteLine($"The v3 keys are not counted: {problem.Message}");
            return false;
        }
    }

    private void Print(string api, UsageCounter counter)
    {
        var groups = counter.Groups;
        var (shown, total) = (_limit == 0 ? groups : [.. groups.Take(_limit)], PrefixUsage.Sum("(total)", groups));
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteString("api", api);
                WriteNumbers(total);
                json.WriteObjects("prefixes", shown, group =>
                {
                    json.WriteString("prefix", RawText.Printable(group.Prefix));
                    WriteNumbers(group);
                });

                void WriteNumbers(PrefixUsage usage)
                {
                    json.WriteNumber("keys", usage.Keys);
                    json.WriteNumber("bytes", usage.Bytes);
                    json.WriteNumber("oldRevisions", usage.OldRevisions);
                    json.WriteNumber("oldBytes", usage.OldBytes);
                }
            });
            return;
        }

        if (!_hasHeading)
        {
            call.Console.Output.WriteLine($"API {"KEYS",10} {"BYTES",13} {"OLD REVISIONS",14} {"OLD BYTES",13}  PREFIX");
            _hasHeading = true;
        }

        PrefixUsage[] rest =
            groups.Count > shown.Count ? [PrefixUsage.Sum($"({groups.Count - shown.Count} more)", groups.Skip(_limit))] : [];
        foreach (var row in shown.Concat(rest).Append(total))
        {
            call.Console.Output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{api,-3} {row.Keys,10} {row.Bytes,13} {row.OldRevisions,14} {row.OldBytes,13}  {SingleLine.Escape(row.Prefix)}"));
        }
    }
}
