using Microsoft.Extensions.Logging;
using Netcd.Host.Ports;
using OpenTelemetry;

namespace Netcd.Telemetry;

/// <summary>Logs where telemetry is sent, when exports start failing, and when they recover. Not thread-safe.</summary>
/// <param name="signal">"metrics" or "traces".</param>
/// <param name="collector">The collector's address.</param>
/// <param name="logger">The logger.</param>
internal sealed class ExportStatusLogger(string signal, Uri collector, ILogger logger)
{
    private readonly string _collector = UrlPassword.Mask(collector.ToString());
    private bool _isFailing;

    public void LogStart() => HostLog.SendsTelemetry(logger, signal, _collector);

    public ExportResult Observe(ExportResult result)
    {
        var isFailing = result == ExportResult.Failure;
        if (isFailing && !_isFailing)
        {
            HostLog.TelemetryLost(logger, signal, _collector);
        }
        else if (_isFailing && !isFailing)
        {
            HostLog.TelemetryDelivered(logger, signal, _collector);
        }

        _isFailing = isFailing;
        return result;
    }
}
