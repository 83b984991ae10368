using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit;
using Netcd.TestKit.Fuzzing;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>A cluster on virtual time, for checks that are written from docs/guarantees.md and not from what etcd does.</summary>
public abstract class GuaranteeTestBase : ContenderTestBase
{
    private readonly Dictionary<Member, V3Handlers> _handlers = [];

    private protected GuaranteeTestBase() => Draw = new DrawnRequests(Random);

    private protected SeededRandom Random { get; } = new((ulong)FuzzSeed.Value);

    private protected DrawnRequests Draw { get; }

    private protected KeyModel Model { get; } = new(leases: [1, 2, 3, 4]);

    private protected V3Options Options { get; set; } = new() { ClientCertAuth = true, BcryptCost = 4 };

    private protected IEnumerable<MethodDescriptor> Methods => HandlersOf(Leader).Methods.All.Select(static method => method.Descriptor);

    private protected static int Steps(int count) => LongRun.Choose(inCi: count, inLongRun: 20 * count);

    private protected static void Holds(int guarantee, bool condition, FormattableString details)
    {
        if (!condition)
        {
            Assert.Fail($"Guarantee {guarantee} is broken: {details}\n{FuzzSeed.Replay}");
        }
    }

    private protected Member AnyMember() => Random.Pick([.. Cluster.Members]);

    /// <summary>Begins a call. The clock stands still.</summary>
    private protected async Task<Reply> BeginAsync(
        Member member, IMessage request, string? method = null, string user = "root", string token = "", CancellationToken stop = default)
    {
        var handlers = HandlersOf(member);
        var found = handlers.Methods.All.First(
            one => one.Descriptor.InputType == request.Descriptor && (method is null || one.Descriptor.Name == method));
        List<IMessage> responses = [];
        var transport = new InMemoryTransport([request.ToByteArray()], bytes =>
        {
            responses.Add(found.Descriptor.OutputType.Parser.ParseFrom(bytes));
            return Task.CompletedTask;
        });
        var origin = new CallMetadata { ReadCredentials = () => Encoding.UTF8.GetBytes(token), CommonNames = [user] };
        try
        {
            await handlers.Dispatcher.RunAsync(new V3Call(found, origin, transport, stop));
            return new Reply(responses, Error: null);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            return new Reply(responses, (failure as RpcException)?.Status.Detail ?? "canceled");
        }
    }

    /// <summary>Makes a call, and lets time pass until it ends.</summary>
    private protected Task<Reply> SendAsync(
        Member member, IMessage request, string? method = null, string user = "root", string token = "") =>
        Cluster.TickUntilDoneAsync(BeginAsync(member, request, method, user, token));

    /// <summary>Makes a call at any member, which must succeed.</summary>
    private protected async Task<T> RequireAsync<T>(IMessage request) => (await SendAsync(AnyMember(), request)).As<T>();

    /// <summary>Returns once a member has applied all acknowledged writes.</summary>
    private protected Task CatchUpAsync(Member member) => SendAsync(member, new RangeRequest { Key = Text("any") });

    /// <summary>Sends a request for keys to a member that is up to date, and holds the reply against the model.</summary>
    private protected async Task PlayAsync(Member member, IMessage request)
    {
        await CatchUpAsync(member);
        Judge(request switch { RangeRequest => 7, TxnRequest => 10, _ => 5 }, request, await SendAsync(member, request));
    }

    private protected void Judge(int guarantee, IMessage request, Reply reply)
    {
        if (request is TxnRequest txn && reply.Error?.Contains("txn request", StringComparison.Ordinal) == true)
        {
            Holds(guarantee: 11, KeyModel.NamesKeyTwice(txn), $"{request} gets {reply}");
            return;
        }

        var expected = Model.Execute(request);
        var actual = reply.Responses.SingleOrDefault();
        var revision = actual is null ? Model.Revision : TakeHeaders(actual);
        Holds(
            guarantee, Equals(expected, actual) && revision == Model.Revision,
            $"{request}\ngets {reply} at revision {revision}\nnot  {expected?.ToString() ?? "an error"} at revision {Model.Revision}");
        Draw.Revision = Model.Revision;
    }

    /// <summary>Clears the headers of a response, and returns its revision.</summary>
    private static long? TakeHeaders(IMessage response)
    {
        foreach (var step in (response as TxnResponse)?.Responses ?? [])
        {
            TakeHeaders(step.ResponseRange ?? step.ResponsePut ?? step.ResponseDeleteRange ?? (IMessage)step.ResponseTxn);
        }

        var header = response.Descriptor.FindFieldByName("header").Accessor;
        var revision = (header.GetValue(response) as ResponseHeader)?.Revision;
        header.Clear(response);
        return revision;
    }

    private protected V3Handlers HandlersOf(Member member) =>
        _handlers.GetValueOrDefault(member) ?? (_handlers[member] = new(member, Options, writeAudit: null, static (_, _, _) => { }));

    private protected sealed record Reply(List<IMessage> Responses, string? Error)
    {
        public T As<T>() => Error is null ? (T)Responses[0] : throw new InvalidOperationException($"{Error}\n{FuzzSeed.Replay}");

        public override string ToString() => Error ?? string.Join(' ', Responses);
    }
}
