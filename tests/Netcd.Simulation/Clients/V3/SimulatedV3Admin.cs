using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>Enables authentication, and keeps changing what the users may do.</summary>
internal sealed class SimulatedV3Admin(Simulation simulation, SimulationRandom random) : SimulatedClient(simulation, random)
{
    public static readonly string[] Users = ["u0", "u1"];

    private static readonly string[] Roles = ["r0", "r1"];

    protected override Func<SimulatedProcess, Member, Task<Action>> Choose(Member target)
    {
        IMessage[] requests = [.. ChooseChanges(Simulation.Checks.V3.Auth.Current)];
        return async (_, member) =>
        {
            var api = new InProcessV3Api(member, AuthModel.Root);
            foreach (var request in requests)
            {
                try
                {
                    await api.CallAsync<IMessage>(request, CancellationToken.None);
                }
                catch (RpcException error)
                    when (error.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted or StatusCode.FailedPrecondition)
                {
                    break; // The checks take the outcome from the log.
                }
            }

            return static () => { };
        };
    }

    /// <summary>Creates what is missing, and makes one random change.</summary>
    private IEnumerable<IMessage> ChooseChanges(AuthModel auth)
    {
        foreach (var name in Users.Prepend(AuthModel.Root).Where(name => !auth.HasUser(name)))
        {
            yield return new AuthUserAddRequest { Name = name, Options = new() { NoPassword = true } };
        }

        if (!auth.HasGrant(AuthModel.Root, AuthModel.Root))
        {
            yield return new AuthUserGrantRoleRequest { User = AuthModel.Root, Role = AuthModel.Root };
        }

        foreach (var (name, owner) in Roles.Zip(Users).Where(pair => !auth.HasRole(pair.First)))
        {
            yield return new AuthRoleAddRequest { Name = name };
            yield return new AuthRoleGrantPermissionRequest { Name = name, Perm = DrawPermission() };
            yield return new AuthUserGrantRoleRequest { User = owner, Role = name };
        }

        if (!auth.IsEnabled)
        {
            yield return new AuthEnableRequest();
        }

        var (user, role, permission) = (Random.Pick(Users), Random.Pick(Roles), DrawPermission());
        yield return Random.Below(100) switch
        {
            < 35 => new AuthRoleGrantPermissionRequest { Name = role, Perm = permission },
            < 55 => new AuthRoleRevokePermissionRequest { Role = role, Key = permission.Key, RangeEnd = permission.RangeEnd },
            < 75 => new AuthUserGrantRoleRequest { User = user, Role = role },
            < 88 => new AuthUserRevokeRoleRequest { Name = user, Role = role },
            < 92 => new AuthUserDeleteRequest { Name = user },
            < 96 => new AuthRoleDeleteRequest { Role = role },
            _ => new AuthDisableRequest(),
        };
    }

    private Permission DrawPermission()
    {
        var prefix = Random.Percent(85) ? SimulatedV3Keys.DrawPrefix(Random) : null;
        return new Permission
        {
            PermType = (Permission.Types.Type)Math.Min(Random.Below(5), (int)Permission.Types.Type.Readwrite),
            Key = ByteString.CopyFromUtf8(prefix ?? SimulatedV3Keys.Draw(Random)),
            RangeEnd = prefix is null ? ByteString.Empty : SimulatedV3Keys.EndOf(prefix),
        };
    }
}
