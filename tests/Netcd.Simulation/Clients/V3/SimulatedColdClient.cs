using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>
/// Keeps a few large values that rarely change, and writes what depends on them. So <c>db</c> has several leaves, and every member must
/// read them to apply an entry.
/// </summary>
internal sealed class SimulatedColdClient(Simulation simulation, SimulationRandom random) : SimulatedClient(simulation, random)
{
    private const int KeyCount = 4;
    private const int ValueBytes = 1500;

    /// <summary>What these values have, and no others.</summary>
    public static ReadOnlySpan<byte> Filler => "~~~~"u8;

    protected override Func<SimulatedProcess, Member, Task<Action>> Choose(Member target)
    {
        var responses = Simulation.Checks.V3.Responses;
        var known = responses.KnownRevision;
        var txn = DrawTxn(known);
        return async (_, member) =>
        {
            try
            {
                var response = await new InProcessV3Api(member, AuthModel.Root).TxnAsync(txn, CancellationToken.None);
                responses.OnTxn(txn, response, known);
                return () => responses.OnReceived(response.Header.Revision);
            }
            catch (RpcException error) when (TransientErrors.Contain(error))
            {
                return static () => { }; // The outcome is unknown.
            }
        };
    }

    private TxnRequest DrawTxn(long known)
    {
        var keys = Enumerable.Range(0, KeyCount).Select(static number => $"cold/{number}").ToArray();
        if (Simulation.Checks.V3.History.Find(keys[0], known) is null)
        {
            return new TxnRequest { Success = { keys.Select(key => Put(key, DrawLetter().PadRight(ValueBytes, (char)Filler[0]))) } };
        }

        var compare = new Compare
        {
            Key = ByteString.CopyFromUtf8(Random.Pick(keys)),
            Target = Compare.Types.CompareTarget.Value,
            Result = Compare.Types.CompareResult.Greater,
            Value = ByteString.CopyFromUtf8(DrawLetter()),
        };
        var txn = new TxnRequest { Compare = { compare }, Success = { Put("cold/result", "yes") }, Failure = { Put("cold/result", "no") } };
        if (Random.Percent(10))
        {
            // This needs the value after the first write.
            var touch = new PutRequest { Key = ByteString.CopyFromUtf8(Random.Pick(keys)), IgnoreValue = true, PrevKv = true };
            txn.Success.Add(new RequestOp { RequestPut = touch });
        }

        return txn;
    }

    private string DrawLetter() => $"{(char)('a' + Random.Below(26))}";

    private static RequestOp Put(string key, string value) => new()
    {
        RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), PrevKv = true },
    };
}
