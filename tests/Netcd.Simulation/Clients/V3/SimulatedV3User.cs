using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>A v3 client whose permissions keep changing. It reads and writes the shared keys regardless.</summary>
internal sealed class SimulatedV3User(Simulation simulation, SimulationRandom random, string name) : SimulatedClient(simulation, random)
{
    private int _count;

    private AuthChecks Checks => Simulation.Checks.V3.Auth;

    protected override Func<SimulatedProcess, Member, Task<Action>> Choose(Member target)
    {
        var (request, needs) = Random.Below(100) switch
        {
            < 30 => Put(),
            < 50 => PutAndDelete(),
            < 60 => Delete(),
            _ => Read(),
        };
        return async (process, member) =>
        {
            // Only a serializable read and a denial may rest on the state of a member that lags.
            var (local, newest) = (process.Driver!.Node.AppliedIndex, Checks.Applied); // The member is running.
            try
            {
                await new InProcessV3Api(member, name).CallAsync<IMessage>(request, CancellationToken.None);
                Checks.OnResponse(name, needs, isAllowed: true, request is RangeRequest { Serializable: true } ? local : newest);
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied)
            {
                Checks.OnResponse(name, needs, isAllowed: false, local);
            }
            catch (RpcException error) when (TransientErrors.Contain(error))
            {
                // The outcome is unknown.
            }

            return static () => { };
        };
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private (IMessage, KeyAccess[]) Put()
    {
        var (key, withPrevious) = (SimulatedV3Keys.Draw(Random), Random.Percent(30));
        KeyAccess[] needs = [new(key, End: "", IsWrite: true), new(key, End: "", IsWrite: !withPrevious)];
        return (new PutRequest { Key = Text(key), Value = NewValue(needs), PrevKv = withPrevious }, needs);
    }

    /// <summary>Puts one key, and deletes another in a nested transaction.</summary>
    private (IMessage, KeyAccess[]) PutAndDelete()
    {
        var key = SimulatedV3Keys.Draw(Random);
        var other = SimulatedV3Keys.DrawOther(Random, key);
        KeyAccess[] needs = [new(key, End: "", IsWrite: true), new(other, End: "", IsWrite: true)];
        var put = new RequestOp { RequestPut = new() { Key = Text(key), Value = NewValue(needs) } };
        var delete = new RequestOp { RequestDeleteRange = new() { Key = Text(other) } };
        var nested = new RequestOp { RequestTxn = new() { Success = { delete } } };
        return (new TxnRequest { Success = { put, nested } }, needs);
    }

    private (IMessage, KeyAccess[]) Delete()
    {
        var need = DrawAccess(isWrite: true);
        return (new DeleteRangeRequest { Key = Text(need.Key), RangeEnd = Text(need.End) }, [need]);
    }

    private (IMessage, KeyAccess[]) Read()
    {
        var need = DrawAccess(isWrite: false);
        return (new RangeRequest { Key = Text(need.Key), RangeEnd = Text(need.End), Serializable = Random.Percent(30) }, [need]);
    }

    private KeyAccess DrawAccess(bool isWrite) => Random.Percent(40) && SimulatedV3Keys.DrawPrefix(Random) is var prefix
        ? new(prefix, SimulatedV3Keys.EndOf(prefix).ToStringUtf8(), isWrite)
        : new(SimulatedV3Keys.Draw(Random), End: "", isWrite);

    private ByteString NewValue(KeyAccess[] needs)
    {
        var value = string.Create(CultureInfo.InvariantCulture, $"{name}-{++_count}");
        Checks.OnWrite(value, name, needs);
        return Text(value);
    }
}
