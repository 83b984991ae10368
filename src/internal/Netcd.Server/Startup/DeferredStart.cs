using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Repeats the start of an empty member whose peers may have the data, as a supervisor would.</summary>
/// <remarks>Meanwhile it is like a member that has exited: clients move on, and its directory can be mounted or restored.</remarks>
internal sealed class DeferredStart(MemberOptions options, IFileSystem files, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    public async Task<T> RunAsync<T>(Func<Task<T>> start, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await start();
            }
            catch (StartDeferredException deferred)
            {
                using var closed = options.CloseClientPorts?.Invoke();
                MemberLog.StartWaits(logger, deferred.Message);
                do
                {
                    await Task.Delay(RetryInterval, time, cancellationToken);
                }
                while (await StillHoldsAsync(deferred.Verdict, cancellationToken));
            }
        }
    }

    private async Task<bool> StillHoldsAsync(PeerVerdict verdict, CancellationToken cancellationToken)
    {
        var witnesses = new WitnessMarkers(files, options.DataDirectory);
        var probe = await InitialMemberProbe.RunAsync(options, witnesses, inquiry, cancellationToken);
        return (await probe.JudgeAsync()).Verdict == verdict
            && !new OfflineDataDirectory(files, options.ForDirectory(instruments: null)).HasMember();
    }
}

/// <summary>Ends one attempt of a <see cref="DeferredStart"/>. The message is for the operator.</summary>
internal sealed class StartDeferredException(PeerVerdict verdict, string message) : Exception(message)
{
    public PeerVerdict Verdict => verdict;
}
