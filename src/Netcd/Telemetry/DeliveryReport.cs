using Microsoft.Extensions.Logging;
using Netcd.Host.Ports;
using OpenTelemetry;

namespace Netcd.Telemetry;

/// <summary>Tells the log where data goes, when it begins not to get there, and when it does again. One call at a time.</summary>
/// <param name="what">"metrics" or "traces".</param>
/// <param name="collector">The address of the collector.</param>
/// <param name="logger">The log.</param>
internal sealed class DeliveryReport(string what, Uri collector, ILogger logger)
{
    private readonly string _collector = UrlPassword.Mask(collector.ToString());
    private bool _fails;

    public void Begin() => Log.SendsTelemetry(logger, what, _collector);

    public ExportResult Note(ExportResult result)
    {
        var fails = result == ExportResult.Failure;
        if (fails && !_fails)
        {
            Log.TelemetryLost(logger, what, _collector);
        }
        else if (_fails && !fails)
        {
            Log.TelemetryDelivered(logger, what, _collector);
        }

        _fails = fails;
        return result;
    }
}
