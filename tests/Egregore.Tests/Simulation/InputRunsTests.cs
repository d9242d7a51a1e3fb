using Egregore.Protocol;

namespace Egregore.World.Tests;

public sealed class InputRunsTests
{
    [Fact]
    public void Equal_inputs_in_a_row_share_a_run()
    {
        var payload = Encode(
            0x04030201,
            [
                [7, 8],
                [7, 8],
                [7, 8],
                [7, 9],
                [7, 8],
            ]
        );
        Assert.Equal("01020304" + "030708" + "010709" + "010708", Convert.ToHexString(payload));
        Assert.Equal(5, InputRuns.CountTicks(payload, 2));
    }

    [Fact]
    public void The_first_input_is_not_merged_with_a_checksum_that_ends_in_the_same_bytes() =>
        Assert.Equal(
            "00000708" + "010708",
            Convert.ToHexString(
                Encode(
                    0x08070000,
                    [
                        [7, 8],
                    ]
                )
            )
        );

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public void The_maximum_number_of_ticks_fits_whether_all_inputs_differ_or_none(int inputBytes)
    {
        var ticks = Enumerable.Range(0, ProtocolLimits.InputTicksMax);
        var different = Encode(1, [.. ticks.Select(tick => Enumerable.Repeat((byte)tick, inputBytes).ToArray())]);
        var equal = Encode(1, [.. ticks.Select(_ => new byte[inputBytes])]);
        Assert.Equal((InputRuns.SizeMax(inputBytes), 5 + inputBytes), (different.Length, equal.Length));
        Assert.Equal(ProtocolLimits.InputTicksMax, InputRuns.CountTicks(different, inputBytes));
        Assert.Equal(ProtocolLimits.InputTicksMax, InputRuns.CountTicks(equal, inputBytes));
    }

    [Theory]
    [InlineData("")]
    [InlineData("01")]
    [InlineData("01000000")] // no run
    [InlineData("01000000" + "0107")] // half an input
    [InlineData("01000000" + "010708" + "01")]
    [InlineData("01000000" + "000708")] // a run of no ticks
    [InlineData("01000000" + "010708" + "000709")]
    [InlineData("01000000" + "FF0708" + "010709")] // 256 ticks
    public void A_malformed_payload_has_no_ticks(string payload)
    {
        Assert.Equal(0, InputRuns.CountTicks(Convert.FromHexString(payload), 2));
        Assert.False(new InputReader(Convert.FromHexString(payload), 2, lastTick: 100).MoveNext());
    }

    [Fact]
    public void The_checksum_is_FNV_1a_with_its_lowest_bit_set()
    {
        Assert.Equal(0x811C9DC5u, InputRuns.Checksum([]));
        Assert.Equal(0xE40C292Cu | 1, InputRuns.Checksum("a"u8));
        Assert.Equal(0xBF9CF968u | 1, InputRuns.Checksum("foobar"u8));
    }

    [Fact]
    public void Each_bit_of_a_state_changes_its_checksum()
    {
        var state = new byte[24];
        var checksum = InputRuns.Checksum(state);
        for (var bit = 0; bit < 8 * state.Length; bit++)
        {
            state[bit / 8] = (byte)(1 << (bit % 8));
            Assert.NotEqual(checksum, InputRuns.Checksum(state));
            state[bit / 8] = 0;
        }
    }

    [Fact]
    public void A_reader_gives_each_tick_its_input()
    {
        var reader = new InputReader(Convert.FromHexString("05000000" + "020708" + "010709"), 2, lastTick: 100);
        List<(long, string)> ticks = [];
        while (reader.MoveNext())
            ticks.Add((reader.Tick, Convert.ToHexString(reader.Input)));
        Assert.Equal([(98, "0708"), (99, "0708"), (100, "0709")], ticks);
        Assert.Equal(5u, reader.Header);
    }

    private static byte[] Encode(uint checksum, byte[][] inputs)
    {
        var payload = new byte[InputRuns.SizeMax(inputs[0].Length)];
        var length = InputRuns.Begin(payload, checksum);
        foreach (var input in inputs)
            length = InputRuns.Append(payload, length, input);
        return payload[..length];
    }
}
