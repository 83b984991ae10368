using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Disk;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The <c>repair</c> command: runs netcd's crash recovery offline and reports what it changed.</summary>
internal static class RepairCommand
{
    public static Task<int> RunAsync(Invocation call)
    {
        if (call.Flags.Switch("without-peers") && !call.Flags.Switch("salvage"))
        {
            throw CommandException.Error(ExitCode.BadArguments, "--without-peers has no effect without --salvage");
        }

        var options = SourceDirectory.Of(call);
        try
        {
            if (call.Flags.Switch("salvage") && SalvageCommand.Run(call, options))
            {
                return Task.FromResult(ExitCode.Success);
            }

            var reader = SourceDirectory.ReaderOf(call.Console, options);
            if (reader.Read().Torn is null)
            {
                var others = call.Flags.Switch("salvage") ? " No file is damaged." : " For other damage, add --salvage.";
                PrintResult($"The log in {options.Path} has no torn write. Nothing was changed.{others}", isRepaired: false);
                return Task.FromResult(ExitCode.Success);
            }

            using var directory = DataDirectory.Open(
                SourceDirectory.Files, options, new RepairLogger(call.WantsJson ? call.Console.Errors : call.Console.Output));
            directory.Recover(requiresEtcd3: _ => false); // The callback decides whether to create a backend, which a repair does not need.
            directory.CloseCleanly();
            PrintResult($"{options.Path} is ready to start.", isRepaired: true);
            return Task.FromResult(ExitCode.Success);
        }
        catch (IOException problem)
        {
            var advice = Damage.Of(problem) is null || call.Flags.Switch("salvage") ? "" : " To save what is intact, add --salvage.";
            throw CommandException.Error(ExitCode.ClusterNotHealthy, $"{problem.Message}{advice}");
        }

        void PrintResult(string line, bool isRepaired) => ResultPrinter.Print(call, line, json =>
        {
            json.WriteString("directory", options.Path);
            json.WriteBoolean("repaired", isRepaired);
        });
    }
}
