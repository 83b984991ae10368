using System.Text.Unicode;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>The <c>migrate</c> command, which moves a v2 directory to a v3 prefix while its clients go on.</summary>
internal sealed class MigrateCommand(Invocation call, NetcdClient v2, NetcdV3Client v3, MigrationPlan plan, MigrationState state)
{
    private const string Overwrite =
        "Choose another prefix. Or add --overwrite to make v3 equal to v2, and lose those writes; --dry-run shows them.";

    private static readonly TimeSpan ListingTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly MigrationReport _report = new(call, plan);

    public static Command Command { get; } = new("migrate", "copy a v2 directory to a v3 prefix, follow it until CTRL+C, and verify")
    {
        Arguments = "<key> [prefix]",
        Description = "The prefix defaults to the key. Run the command again to resume it.",
        IsEtcdctlCommand = false,
        Flags =
        [
            .. TargetCluster.Flags,
            new(FlagKind.Switch, "once", "copy once, verify, and end"),
            new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
            new(FlagKind.Switch, "overwrite", "replace and delete v3 keys under the prefix that other clients wrote"),
            new(FlagKind.Switch, "with-users", "also carry users and roles over; needs root on both sides"),
            new(FlagKind.Switch, "merge-users", "with --with-users: take a v3 user or role for the v2 one of the same name"),
            new(FlagKind.List, "hidden", "a hidden key or directory to migrate, too"),
            new(FlagKind.Text, "data-dir", "the data directory of a v2 member, in which to find all hidden keys and the passwords"),
            new(FlagKind.Text, "wal-dir", "its WAL directory, if separate"),
            new(FlagKind.Text, "state-key", "the v3 key that records the migration (default: netcdctl/migrate:PREFIX)"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var plan = PlanOf(call);
        var source = V2Session.OptionsOf(call);
        var target = TargetCluster.OptionsOf(call, sameCluster: source);
        using var v2 = new NetcdClient(
            InvalidUtf8.Marking(source.RequestTimeout < ListingTimeout ? source with { RequestTimeout = ListingTimeout } : source));
        using var v3 = V3Clients.Open(target);
        using var interrupted = new CtrlCHandler { HandlesSigterm = true };
        try
        {
            string[] members = [.. (await v2.Members.ListAsync(interrupted.Token)).Select(member => member.Id)];
            var stored = call.Flags.IsGiven("data-dir") ? StoredV2Data.Read(call, members) : null;
            plan = plan with { Hidden = [.. plan.Hidden.Union(stored?.FindHidden(plan.Top) ?? [])] };
            return await new MigrateCommand(call, v2, v3, plan, new MigrationState(plan.Top, members, PermanentKeys: 0))
                .RunAsync(stored, target, interrupted.Token);
        }
        catch (OperationCanceledException) when (interrupted.Token.IsCancellationRequested)
        {
            throw new CommandException(ExitCode.ServerError, "Interrupted before v3 had all keys. Run this command again to resume.");
        }
        catch (NetcdException problem)
        {
            throw FailureMessages.ErrorOf(call, problem, "Reading v2 failed.\n");
        }
        catch (NetcdV3Exception problem)
        {
            var advice = problem.Message is V3Errors.PermissionDenied or V3Errors.UserEmpty
                ? $"Give --to-username: a v3 user that may read and write {plan.Prefix} and the --state-key {plan.StateKey}"
                    + (call.Flags.Switch("with-users") ? ", and has the role root." : ".")
                : "Run this command again to resume.";
            throw new CommandException(ExitCode.ServerError, $"A v3 request failed.\nError:  {problem.Message}\n{advice}", problem);
        }
    }

    private static MigrationPlan PlanOf(Invocation call)
    {
        var top = V2KeyInvocation.KeyOf(call);
        var prefix = call.Arguments.Count > 1 ? call.Arguments[1] : top;
        if (prefix.Length == 0 || !Utf8.IsValid(ArgumentBytes.Encode(prefix)))
        {
            throw CommandException.Error(ExitCode.BadArguments, "the prefix must be UTF-8 and not empty, such as /app");
        }

        string[] hidden = [.. call.Flags.List("hidden").Select(V2KeyInvocation.Clean).Distinct()];
        if (hidden.FirstOrDefault(key => !V2Paths.IsBelow(key, top) || key.Split('/')[^1] is not ['_', ..]) is { } wrong)
        {
            throw CommandException.Error(
                ExitCode.BadArguments, $"--hidden {wrong} is no hidden key in {top}, such as {V2Paths.WithSlash(top)}_name");
        }

        prefix = V2Paths.WithSlash(prefix);
        var stateKey = call.Flags.Text("state-key") is { Length: > 0 } given ? given : MigrationPlan.DefaultStateKey(prefix);
        return new MigrationPlan(top, prefix, hidden, stateKey);
    }

    /// <summary>Returns whether a new attempt may succeed. A stalled one may lose a lease or its revision.</summary>
    private static bool IsTransient(Exception problem) => FailureMessages.IsTransient(problem)
        || problem is NetcdV3Exception { IsTransient: true } or NetcdV3Exception { Message: V3Errors.LeaseNotFound or V3Errors.Compacted };

    private async Task<int> RunAsync(StoredV2Data? stored, NetcdClientOptions target, CancellationToken stop)
    {
        var isDryRun = call.Flags.Switch("dry-run");
        var migrator = await LoadAsync(mayOverwrite: isDryRun || call.Flags.Switch("overwrite"), stop);
        _report.OmitKeys(migrator);
        if (stored is null)
        {
            _report.Omit(
                $"hidden keys (_name) in {plan.Top}{(plan.Hidden.Count > 0 ? " other than those named" : "")}, if there are any",
                "the v2 API cannot list them. Name them with --hidden, or give a member's --data-dir");
        }

        if (call.Flags.Switch("with-users"))
        {
            await new UserMigration(v2, v3, plan, _report, isDryRun)
                .RunAsync(stored, target, state.Members, mayMerge: call.Flags.Switch("merge-users"));
        }
        else if (await v2.Auth.IsEnabledAsync(stop))
        {
            _report.Omit("users and roles", "v2 authentication does not protect v3 keys. Add --with-users");
        }

        if (!isDryRun)
        {
            if (call.Flags.Switch("overwrite"))
            {
                migrator.Target.Restart();
            }

            return await MigrateAsync(migrator, stop);
        }

        var changes = migrator.Diff();
        _report.PrintChanges(migrator, changes);
        _report.Say($"{Pluralizer.Of(changes.Length, "change", "changes")} would be made to the v3 prefix {plan.Prefix}"
            + (FindForeignKeys(migrator).Length > 0 || changes.Any(migrator.Target.MayUndoSwitch) ? ", with --overwrite." : "."));
        return ExitCode.Success;
    }

    /// <summary>Reads both sides, and checks that a misspelled source or a finished migration destroys no v3 key.</summary>
    private async Task<Migrator> LoadAsync(bool mayOverwrite, CancellationToken stop)
    {
        var migrator = new Migrator(v2, v3, plan, state, call.Console);
        var top = (await migrator.Source.GetAsync(plan.Top, recursive: false, stop)).Node;
        if (top is not { IsDirectory: true })
        {
            var problem = top is null ? $"There is no v2 directory {plan.Top}" : $"{plan.Top} is a key; name its directory";
            throw new CommandException(ExitCode.ServerError, $"{problem}. Nothing was changed.");
        }

        await migrator.LoadAsync(stop);
        if (!mayOverwrite)
        {
            Refuse(FindForeignKeys(migrator), $"Other clients have written to the v3 prefix {plan.Prefix}: it differs from v2 in");
            Refuse(
                [.. migrator.Diff().Where(migrator.Target.MayUndoSwitch)],
                $"The migration to the v3 prefix {plan.Prefix} has finished: another run would delete or bring back");
        }

        return migrator;

        static void Refuse(MigratedKey[] keys, string reason)
        {
            if (keys is [var first, ..])
            {
                throw new CommandException(
                    ExitCode.ServerError,
                    $"{reason} {Pluralizer.Keys(keys.Length)}, such as {SingleLine.Escape(first.Key.ToStringUtf8())}. "
                        + $"Nothing was changed.\n{Overwrite}");
            }
        }
    }

    /// <summary>Returns the changes that could undo the work of a v3 client: any after a migration, else those of existing keys.</summary>
    private static MigratedKey[] FindForeignKeys(Migrator migrator) => migrator.Target.IsResumable
        ? []
        : [.. migrator.Diff().Where(key =>
            !migrator.Target.HasValue(key) && (migrator.Target.HasState || migrator.Target.Keys.ContainsKey(key.Key)))];

    /// <summary>Names the hidden keys that were created during the migration. No watch has shown them.</summary>
    private void OmitNewHiddenKeys()
    {
        var hidden = call.Flags.IsGiven("data-dir") ? StoredV2Data.Read(call, state.Members).FindHidden(plan.Top) : [];
        foreach (var path in hidden.Except(plan.Hidden))
        {
            _report.Omit(
                $"the hidden key {InvalidUtf8.Show(path)}", "it is newer than this run. Run the command again before v3 clients start");
        }
    }

    private async Task<int> MigrateAsync(Migrator migrator, CancellationToken stop)
    {
        for (var (isLoaded, hasReported) = (true, false); ; isLoaded = false)
        {
            try
            {
                migrator = isLoaded ? migrator : await LoadAsync(mayOverwrite: false, stop);
                var changes = await migrator.CopyAsync(stop);
                hasReported = false;
                _report.Say($"{Pluralizer.Of(changes, "change was", "changes were")} made to the v3 prefix {plan.Prefix}.");
                _report.OmitKeys(migrator);
                if (!call.Flags.Switch("once"))
                {
                    _report.Say($"Following the changes of {plan.Top}. Stop its v2 clients, then press Ctrl-C to verify and end.");
                    await migrator.FollowAsync(stop);
                }

                var differences = await migrator.VerifyAsync();
                if (differences.All(key => migrator.Target.Oversized.Contains(key.Key)))
                {
                    await migrator.Target.FinishAsync();
                }

                _report.OmitKeys(migrator);
                OmitNewHiddenKeys();
                return _report.PrintResult(migrator, differences);
            }
            catch (MigrationConflictException conflict)
            {
                await migrator.Target.AbandonAsync();
                throw new CommandException(ExitCode.ServerError, $"The migration has stopped: {conflict.Message}.\n{Overwrite}");
            }
            catch (Exception problem) when (IsTransient(problem) && !call.Flags.Switch("once") && !stop.IsCancellationRequested)
            {
                if (!hasReported)
                {
                    _report.Say($"{problem.Message.TrimEnd()}\nThe migration waits and resumes automatically.");
                    hasReported = true;
                }

                await Task.Delay(RetryDelay, stop);
            }
        }
    }
}
