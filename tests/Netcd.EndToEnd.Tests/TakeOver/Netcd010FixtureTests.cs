namespace Netcd.EndToEnd.Tests.TakeOver;

public sealed class Netcd010FixtureTests() : ReleaseFixtureTests("netcd-c0695c13-v3");
