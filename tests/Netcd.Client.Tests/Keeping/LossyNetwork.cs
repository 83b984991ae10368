using System.Text;

namespace Netcd.Client.Tests.Keeping;

/// <summary>
/// A simulated network between one process and the store. It delays and drops requests and responses, and can be partitioned.
/// </summary>
internal sealed class LossyNetwork(ClientSimulation simulation, SimulatedProcessClock process, FakeStore store, Random random)
    : HttpMessageHandler
{
    /// <summary>The percentage of requests and responses that are dropped.</summary>
    private const int LossPercent = 5;

    /// <summary>Whether the process is partitioned from the store: half of the requests fail at once, and half get no response.</summary>
    public bool IsPartitioned { get; set; }

    public bool IsReliable { get; set; }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var completion = new TaskCompletionSource<HttpResponseMessage>(); // Continuations run inline, on the test thread.
        cancellationToken.Register(() => completion.TrySetCanceled(cancellationToken));
        var (method, target) = (request.Method, request.RequestUri!);
        var form = request.Content is null ? "" : ReadForm(request.Content);
        simulation.Schedule(Delay(), process: null, () =>
        {
            if (IsPartitioned)
            {
                if (random.Next(2) == 0)
                {
                    Fail(HttpRequestError.ConnectionError);
                }
            }
            else if (IsLost())
            {
                Fail(HttpRequestError.ResponseEnded);
            }
            else
            {
                store.Handle(method, target, form, response =>
                {
                    if (IsLost())
                    {
                        Fail(HttpRequestError.ResponseEnded);
                    }
                    else
                    {
                        simulation.Schedule(Delay(), process, () =>
                        {
                            simulation.Trace($"{process.Name}: {method} {target.PathAndQuery} {form} {(int)response.StatusCode}");
                            completion.TrySetResult(response);
                        });
                    }
                });
            }
        });
        return completion.Task;

        void Fail(HttpRequestError error) => simulation.Schedule(Delay(), process, () =>
        {
            simulation.Trace($"{process.Name}: {method} {target.PathAndQuery} {error}");
            completion.TrySetException(new HttpRequestException(error));
        });
    }

    private static string ReadForm(HttpContent content)
    {
        using var reader = new StreamReader(content.ReadAsStream(), Encoding.ASCII);
        return reader.ReadToEnd();
    }

    private bool IsLost() => !IsReliable && random.Next(100) < LossPercent;

    private TimeSpan Delay() => TimeSpan.FromMilliseconds(IsReliable ? 1 : random.Next(20) == 0 ? random.Next(8_000) : random.Next(50));
}
