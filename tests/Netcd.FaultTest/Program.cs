// Measures how soon clients work again while one member of three fails. README.md explains the table.
using Netcd.FaultTest;
using Netcd.FaultTest.Clients;

var selection = new Selection(args);
if (selection.UnknownWords.Any() || selection.Cells.Count == 0)
{
    await Console.Error.WriteLineAsync($"No cell is named by: {string.Join(' ', args)}\n{Selection.Usage}");
    return 2;
}

if (selection.Faults.Any(static pair => pair.Fault == Fault.Full) && !Environment.IsPrivilegedProcess)
{
    await Console.Error.WriteLineAsync("The fault Full mounts file systems. Run as root, or name the other faults.");
    return 2;
}

ThreadPool.SetMinThreads(workerThreads: 32, completionPortThreads: 32); // Loading settings blocks a thread.
if (selection.Cells.Any(static cell => cell.Library == Library.Go))
{
    await GoClient.BuildAsync();
}

var output = Console.Out;
Console.SetOut(Console.Error); // dotnet-etcd prints its failures.
List<Result> results = [];
foreach (var (role, fault) in selection.Faults)
{
    foreach (var result in await Trial.RunAsync(role, fault, selection.Cells))
    {
        await Console.Error.WriteLineAsync($"{role} {fault} {result.Cell.Name}: {ResultTable.Describe([result])}");
        results.Add(result);
    }
}

ResultTable.Print(results, output);
return results.Exists(static result => result.Cell.Library == Library.Netcd && result.HasFailed) ? 1 : 0;
