namespace Netcd.Raft;

/// <summary>The size of a quorum (Raft §5.2). Only voters count.</summary>
public static class Majority
{
    public static int Of(int voters) => (voters / 2) + 1;
}
