using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(Netcd.Server.Tests.Running.LoopTestFramework))]

namespace Netcd.Server.Tests.Running;

/// <summary>Runs each test class in a <see cref="MemberLoop"/>, unless it has <c>[Trait("Threads", "Real")]</c>.</summary>
public sealed class LoopTestFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class Executor(IXunitTestAssembly assembly) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken) =>
            await new Runner().Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }

    private sealed class Runner : XunitTestAssemblyRunner
    {
        protected override async ValueTask<RunSummary> RunTestCollection(
            XunitTestAssemblyRunnerContext ctxt, IXunitTestCollection testCollection, IReadOnlyCollection<IXunitTestCase> testCases)
        {
            if (testCases.Any(static test => test.Traits.ContainsKey("Threads")))
            {
                return await base.RunTestCollection(ctxt, testCollection, testCases);
            }

            // xunit keeps its state in the execution context, which the loop's thread does not inherit.
            var context = ExecutionContext.Capture()!; // Nothing has suppressed its flow.
            return await new MemberLoop().RunAsync(() =>
            {
                ExecutionContext.Restore(context);
                return base.RunTestCollection(ctxt, testCollection, testCases).AsTask();
            });
        }
    }
}
