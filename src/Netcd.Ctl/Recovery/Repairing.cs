using Netcd.Ctl.CommandLine;
using Netcd.Disk;

namespace Netcd.Ctl.Recovery;

/// <summary><c>repair</c>: does what netcd does when it starts after a crash, and says what that was.</summary>
internal static class Repairing
{
    public static Task<int> RunAsync(Invocation call)
    {
        var options = Source.Of(call);
        try
        {
            var reader = Source.ReaderOf(call, options);
            if (reader.Read().Torn is null)
            {
                Tell($"The log in {options.Path} has no torn end. Nothing was changed.", isRepaired: false);
                return Task.FromResult(ExitCode.Done);
            }

            using var directory = DataDirectory.Open(
                Source.Files, options, new LinesOfRepair(call.WantsJson ? call.Console.Errors : call.Console.Output));
            directory.Recover(isOfEtcd3: _ => false); // That asks whether to make a backend, which is not torn.
            directory.CloseCleanly();
            Tell($"{options.Path} is ready to start.", isRepaired: true);
            return Task.FromResult(ExitCode.Done);
        }
        catch (IOException problem)
        {
            throw new CommandException(ExitCode.ClusterNotHealthy, $"Error:  {problem.Message}");
        }

        void Tell(string line, bool isRepaired) => ResultPrinter.Tell(call, line, json =>
        {
            json.WriteString("directory", options.Path);
            json.WriteBoolean("repaired", isRepaired);
        });
    }
}
