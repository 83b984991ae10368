using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Netcd.Server.Tests.Running;

/// <summary>Runs each test class in a <see cref="MemberLoop"/>, unless it has <c>[Trait("Threads", "Real")]</c>.</summary>
public sealed class LoopTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> cases, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, cases, diagnostics, results, options)
    {
        protected override Task<RunSummary> RunTestCollectionAsync(
            IMessageBus messageBus, ITestCollection testCollection, IEnumerable<IXunitTestCase> testCases,
            CancellationTokenSource cancellationTokenSource)
        {
            return testCases.Any(static test => test.Traits.ContainsKey("Threads"))
                ? StartAsync()
                : new MemberLoop().RunAsync(StartAsync);

            Task<RunSummary> StartAsync() => base.RunTestCollectionAsync(messageBus, testCollection, testCases, cancellationTokenSource);
        }
    }
}
